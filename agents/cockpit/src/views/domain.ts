// The request `domain` (docs/internals/console-views.md).
import { useEffect, useMemo } from "react";
import { rememberHosts } from "../link/hosts";
import { usePoll, type Poll } from "../link/poll";
import type { Problem } from "./problems";

const EVERY_MS = 500;

export interface Maintenance {
  on: boolean;
  restart: boolean;
  since_ms: number;
  by: string;
}

export interface Host {
  name: string;
  state: string;
  because: string;
  links: { mgmt: string; storage: string };
  disk: string;
  power: string | null;
  health: string;
  health_in_force: boolean;
  maintenance: Maintenance | null;
  load: { cpu_percent: number; cpus: number; memory_percent: number; memory_total_mib: number } | null;
  guests: number;
}

export interface Guest {
  name: string;
  uuid: string;
  owner: string | null;
  state: string;
  wanted: "running" | "stopped";
  manager: "wardom" | "pacemaker";
  memory_mib: number;
  vcpus: number;
}

export interface Domain {
  domain: string;
  self: string;
  decider: string | null;
  armed: boolean;
  disarmed: { by: string; since_ms: number; left_ms: number | null } | null;
  hold: boolean;
  volume_read: boolean;
  split_groups: string[][];
  tolerate: number;
  tolerated: number | null;
  hosts: Host[];
  guests: Guest[];
  migrations: { guest: string; uuid: string; from: string; to: string }[];
  recovery: { id: string; host: string; finished: boolean } | null;
  problems: Problem[];
}

/** wardomd repeats what a silent host last said of its guests. That is not shown as current. */
export function withDoubts<D extends { hosts: Pick<Host, "name" | "state">[]; guests: Pick<Guest, "owner" | "state">[] }>(domain: D): D {
  const silent = new Set(domain.hosts.filter(({ state }) => ["suspect", "unknown", "dead", "daemon-down"].includes(state)).map(({ name }) => name));
  const doubtful = ({ owner, state }: D["guests"][number]) => state === "running" && owner !== null && silent.has(owner);
  return { ...domain, guests: domain.guests.map((guest) => (doubtful(guest) ? { ...guest, state: "unconfirmed" } : guest)) };
}

/** wardomd also says "stopped" of a guest that has crashed and is left off. */
export function withDown<G extends Pick<Guest, "state" | "wanted">>(guest: G): G {
  return guest.state === "stopped" && guest.wanted === "running" ? { ...guest, state: "down" } : guest;
}

/** Its name; with the start of its UUID, if another of `all` has that name too. */
export function distinctName({ name, uuid }: Pick<Guest, "name" | "uuid">, all: Pick<Guest, "name" | "uuid">[]): string {
  const namesakes = all.filter((other) => other.name === name && other.uuid !== uuid);
  if (namesakes.length === 0) return name;
  const start = uuid.slice(0, 8);
  return `${name} (${namesakes.some((other) => other.uuid.startsWith(start)) ? uuid : start})`;
}

export function useDomain(needed = true): Poll<Domain> {
  const poll = usePoll<Domain>(needed ? { do: "domain" } : null, EVERY_MS);
  const hosts = poll.data?.hosts;
  useEffect(() => {
    if (hosts) rememberHosts(hosts);
  }, [hosts]);
  const held = useMemo(() => poll.held && withDoubts({ ...poll.held, guests: poll.held.guests.map(withDown) }), [poll.held]);
  return { ...poll, held, data: poll.data && held };
}
