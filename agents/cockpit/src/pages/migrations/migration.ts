// The results of `migration-list` and `migration-show`.

import { formatBytes, formatDuration } from "../../text/format";

export interface Progress {
  elapsed_ms: number;
  total_bytes: number;
  sent_bytes: number;
  remaining_bytes: number;
  bytes_per_second: number;
  dirty_bytes_per_second: number;
  pass: number;
  throttle_percent: number;
  left_ms: number | null;
  stalled: boolean;
  action: string | null;
}

export interface Attempt {
  to: string | null;
  mode: string;
  began_at_ms: number;
  why: string | null;
}

export interface Migration {
  id: string;
  guest: string;
  uuid: string;
  by: string | null;
  cause: string;
  reason: string | null;
  state: string;
  why: string | null;
  from: string;
  to: string | null;
  mode: string | null;
  asked_at_ms: number;
  ended_at_ms: number | null;
  total_ms: number | null;
  waited_ms: number | null;
  pause_ms: number | null;
  pause_error_ms: number | null;
  downtime_ms: number | null;
  bytes: number | null;
  passes: number | null;
  encrypted: boolean | null;
  verified: boolean | null;
  attempts: Attempt[];
  progress: Progress | null;
}

export interface SilentHost {
  host: string;
  why: string;
}

export interface MigrationList {
  migrations: Migration[];
  silent: SilentHost[];
}

export function phaseOf({ state }: Pick<Migration, "state">): "queued" | "active" | "ended" {
  if (state === "checking" || state === "queued") return "queued";
  return state === "running" || state === "verifying" ? "active" : "ended";
}

/** Until the guest switches to its target, which in post-copy is at the start. */
export function isCancellable(migration: Pick<Migration, "state" | "mode">): boolean {
  return phaseOf(migration) === "queued" || (migration.state === "running" && migration.mode !== "post-copy");
}

/** The share of memory and disks that the target has as they are now. It falls at each new pass. */
export function percentCopied(progress: Pick<Progress, "total_bytes" | "remaining_bytes"> | null): number | null {
  if (progress === null || progress.total_bytes <= 0) return null;
  const left = Math.min(Math.max(progress.remaining_bytes, 0), progress.total_bytes);
  return Math.floor((100 * (progress.total_bytes - left)) / progress.total_bytes);
}

/** "operator1 on n1", "Wardom, for balance" */
export function initiator({ by, cause }: Pick<Migration, "by" | "cause">): string {
  if (cause === "pacemaker") return "Pacemaker";
  return cause === "command" ? (by ?? "Unknown") : `${by ?? "Wardom"}, for ${cause}`;
}

/** "6.2 MiB/s, pass 2, 4 s left, throttled by 20 %" */
export function progressText({ progress, mode, attempts }: Pick<Migration, "progress" | "mode" | "attempts">): string {
  if (progress === null) return "";
  return [
    progress.stalled && "stalled",
    `${formatBytes(progress.bytes_per_second)}/s`,
    mode === "post-copy" ? mode : `pass ${Math.max(progress.pass, 1)}`,
    progress.left_ms !== null && `${formatDuration(Math.ceil(progress.left_ms / 1000) * 1000)} left`,
    progress.throttle_percent > 0 && `throttled by ${progress.throttle_percent} %`,
    attempts.length > 1 && `attempt ${attempts.length}`,
    progress.action,
  ].filter(Boolean).join(", ");
}
