// The request `domain` (docs/internals/console-views.md).
import { useEffect } from "react";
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

export function useDomain(): Poll<Domain> {
  const poll = usePoll<Domain>({ do: "domain" }, EVERY_MS);
  const hosts = poll.data?.hosts;
  useEffect(() => {
    if (hosts) rememberHosts(hosts);
  }, [hosts]);
  return poll;
}
