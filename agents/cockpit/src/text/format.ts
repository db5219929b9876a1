// Times, sizes and counts as the pages show them. What is not known is a dash.

export const NONE = "–";
type Maybe = number | null | undefined;

const two = (value: number) => String(value).padStart(2, "0");

/** At most three significant digits, but no fewer than the whole number has. */
export function formatNumber(value: Maybe): string {
  if (value == null) return NONE;
  return (Math.abs(value) >= 100 ? Math.round(value) : Number(value.toPrecision(3))).toLocaleString("en-US", { maximumFractionDigits: 6 });
}

/** 14:03:09, in the browser's time zone. */
export function formatClock(ms: Maybe): string {
  if (ms == null) return NONE;
  const time = new Date(ms);
  return `${two(time.getHours())}:${two(time.getMinutes())}:${two(time.getSeconds())}`;
}

/** 2026-03-01 14:03:09, in the browser's time zone. */
export function formatTime(ms: Maybe): string {
  if (ms == null) return NONE;
  const time = new Date(ms);
  return `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())} ${formatClock(ms)}`;
}

/** 420 ms, 3.1 s, 2 min 5 s, 3 h 20 min, 4 d 2 h. */
export function formatDuration(ms: Maybe): string {
  if (ms == null) return NONE;
  if (ms < 0) return `-${formatDuration(-ms)}`;
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  if (ms < 59_950) return `${Number((ms / 1000).toFixed(1))} s`;
  const pair = (total: number, per: number, large: string, small: string) =>
    `${Math.floor(total / per)} ${large}${total % per > 0 ? ` ${total % per} ${small}` : ""}`;
  const seconds = Math.round(ms / 1000);
  if (seconds < 3600) return pair(seconds, 60, "min", "s");
  if (seconds < 86_400) return pair(Math.floor(seconds / 60), 60, "h", "min");
  return pair(Math.floor(seconds / 3600), 24, "d", "h");
}

export function formatBytes(bytes: Maybe): string {
  if (bytes == null) return NONE;
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
  let unit = 0;
  while (Math.abs(bytes) >= 1024 ** (unit + 1) && unit < units.length - 1) unit++;
  return `${formatNumber(bytes / 1024 ** unit)} ${units[unit]}`;
}

export function formatMib(mib: Maybe): string {
  return formatBytes(mib == null ? mib : mib * 1024 * 1024);
}

/** "1 host", "2,000 hosts". */
export function count(number: number, noun: string, plural = `${noun}s`): string {
  return `${number.toLocaleString("en-US")} ${number === 1 ? noun : plural}`;
}
