// The results of `migration-list` and `migration-show`.

import { formatBytes, formatDuration } from "../../text/format";
import type { Migration, MigrationProgress as Progress } from "../../views/interface";

export type { Migration };
export type { HistoryMigrationAttempt as Attempt, MigrationList, SilentHost } from "../../views/interface";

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
