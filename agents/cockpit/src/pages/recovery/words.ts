import { formatDuration, NONE } from "../../text/format";
import type { Bound, Outage } from "./types";

const PROOFS = new Map([
  ["power-off", "its BMC or outlets read off"],
  ["lease-expired", "it wrote no disk heartbeat until its lease ran out"],
  ["rebooted", "it came back with a later boot"],
  ["released", "it reported that its guests are gone"],
  ["operator", "an operator saw it switched off"],
  ["yielded", "it stopped its guests and gave them up"],
]);

export function proofText(proof: string): string {
  const meaning = PROOFS.get(proof);
  return meaning === undefined ? proof : `${proof}: ${meaning}`;
}

/** "at most 3.1 s" */
export function boundedText(ms: number | null, bound: Bound | null): string {
  if (ms === null) return NONE;
  return bound === "exact" || bound === null ? formatDuration(ms) : `${bound.replace("-", " ")} ${formatDuration(ms)}`;
}

export function downtimeText({ down_ms, down_bound, result }: Outage): string {
  if (result === "stays") return "not stopped";
  return down_ms === null ? "not running" : boundedText(down_ms, down_bound);
}

/** A step's time after the first sign. */
export const offsetText = (ms: number) => `${(ms / 1000).toFixed(3)} s`;
