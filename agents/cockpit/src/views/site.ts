// The request `site` (docs/internals/console-views.md), and what is computed from it.
import type { Reply } from "../link/daemon";
import { filterRows } from "../text/rows";
import type { SiteDomain } from "./interface";

/** `total`, and a number for each state that occurs. */
export type Counts = Partial<Record<string, number>>;

export type { SiteDomain };
export type Site = Reply<"site">;

/** A host or a guest. */
export interface Entry {
  key: string;
  kind: "host" | "guest";
  name: string;
  state: string;
  /** Of a guest; its last one if it has none. */
  host?: string;
  domain?: SiteDomain;
}

export function entriesOf({ domains, hosts, guests }: Pick<Site, "domains" | "hosts" | "guests">): Entry[] {
  return [
    ...hosts.map(([name, domain, state], index): Entry => ({ key: `h${index}`, kind: "host", name, state, domain: domains[domain] })),
    ...guests.map(([name, at, state], index): Entry => {
      const host = hosts[at];
      return { key: `g${index}`, kind: "guest", name, state, host: host?.[0], domain: host && domains[host[1]] };
    }),
  ];
}

/** By name and state. Those with exactly that name come first. */
export function search(entries: Entry[], text: string): Entry[] {
  const found = filterRows(entries, text, ({ name, state }) => `${name}\n${state}`);
  const isExact = ({ name }: Entry) => name.toLowerCase() === text.trim().toLowerCase();
  return [...found.filter(isExact), ...found.filter((entry) => !isExact(entry))];
}

export function sum(all: Counts[]): Counts {
  const total = new Map<string, number>();
  for (const counts of all)
    for (const [state, number = 0] of Object.entries(counts)) total.set(state, (total.get(state) ?? 0) + number);
  return Object.fromEntries(total);
}

export function tally(states: string[]): Counts {
  return sum([{ total: states.length }, ...states.map((state) => ({ [state]: 1 }))]);
}

/** One word for a domain. */
export function conditionOf({ problems, hosts, armed }: SiteDomain): string {
  if (problems.critical > 0) return "critical";
  if (!armed) return "disarmed";
  if (problems.warning > 0) return "warning";
  if (hosts.checking) return "checking";
  return hosts.alive ? "ok" : "unknown";
}
