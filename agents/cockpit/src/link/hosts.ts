// The consoles on other hosts. Their names are remembered, for when this host no longer answers.

const KEY = "wardom:hosts";
const MAX_REMEMBERED = 128;

export function rememberHosts(names: string[]): void {
  const text = JSON.stringify(names.slice(0, MAX_REMEMBERED));
  if (localStorage.getItem(KEY) !== text) localStorage.setItem(KEY, text);
}

export function rememberedHosts(): string[] {
  try {
    const names: unknown = JSON.parse(localStorage.getItem(KEY) ?? "[]");
    return Array.isArray(names) ? names.filter((name) => typeof name === "string") : [];
  } catch {
    return [];
  }
}

type Origin = Pick<Location, "protocol" | "hostname" | "port">;

/**
 * Where Cockpit on `host` presumably is: with the scheme and port of this one, and in its DNS
 * domain if this one was opened as `self` in a domain. `hash` is from href().
 */
export function consoleUrl(host: string, self: string | undefined, hash = "", here: Origin = window.location): string {
  const suffix = self && !host.includes(".") && here.hostname.startsWith(`${self}.`) ? here.hostname.slice(self.length) : "";
  return `${here.protocol}//${encodeURIComponent(host)}${suffix}${here.port && `:${here.port}`}/wardom${hash}`;
}
