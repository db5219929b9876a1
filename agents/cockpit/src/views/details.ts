// What the requests `host-show` and `guest-show` add to a row of `domain`.
import type { Maintenance } from "./domain";

export interface HostDetails {
  state: string;
  because: string;
  power: string | null;
  incarnation: string | null;
  last_seen_ms: number | null;
  proof: string | null;
  maintenance: (Maintenance & { leaving: { name: string; stays: string }[] }) | null;
}

export interface GuestDetails {
  name: string;
  uuid: string;
  since_ms: number;
  reason: string;
  failures: number;
  home: string | null;
  disks_on: string | null;
  waived: string[];
  priority: number;
  prefer: string[];
  avoid: string[];
  apart: string[];
  soft: boolean;
  apart_by: string | null;
  together: string | null;
  labels: string[];
  after: string[];
  up_when: string;
  isolation: string;
  isolation_from: string;
  alive_when: string;
  on_hang: string;
  on_crash: string;
  on_io_error: string;
  on_shutdown: string;
  max_pause_ms: number | null;
  post_copy: boolean | null;
  pinned: boolean;
}
