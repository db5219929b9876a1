// What the page derives from the result of `whatif`.

import type { Placement, Rejection } from "../../views/interface";
import type { ListedRecovery } from "../recovery/types";

function grouped<T>(items: T[], keyOf: (item: T) => string | null, nameOf: (item: T) => string) {
  const groups = new Map<string, string[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (key !== null) groups.set(key, [...(groups.get(key) ?? []), nameOf(item)]);
  }
  return [...groups].sort(([, a], [, b]) => b.length - a.length);
}

/** The hosts that would take guests, the one with the most first. */
export function arrivals(guests: Placement[]): { host: string; guests: string[] }[] {
  return grouped(guests, ({ to }) => to, ({ name }) => name).map(([host, names]) => ({ host, guests: names }));
}

/** Hosts that are ruled out for the same reason share an entry. */
export function obstacles(rejected: Rejection[]): { why: string; hosts: string[] }[] {
  return grouped(rejected, ({ why }) => why, ({ host }) => host).map(([why, hosts]) => ({ why, hosts }));
}

/** The median of the longest downtimes of past recoveries from this cause; null: there were none. */
export function usualDowntime(past: ListedRecovery[], cause: string): { ms: number; of: number } | null {
  const times = past
    .filter((one) => one.cause === cause && one.proof === "power-off")
    .flatMap((one) => one.longest_down_ms ?? [])
    .sort((a, b) => a - b);
  const ms = times[Math.floor(times.length / 2)];
  return ms === undefined ? null : { ms, of: times.length };
}
