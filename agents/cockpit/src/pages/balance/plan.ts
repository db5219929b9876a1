// The results of `balance-plan` and `balance-status`, and what the page derives from them.

import type { Migration, SilentHost } from "../migrations/migration";

export interface Route {
  guest: string;
  uuid: string;
  from: string;
  to: string;
}

export interface Move extends Route {
  reason: string;
  why: string;
  gain_cpu_s: number;
  cost_cpu_s: number;
  time_ms: number;
}

export interface AppliedMove extends Route {
  state: "waiting" | "migrating" | "done" | "failed" | "unknown" | "skipped";
  why: string | null;
}

export interface Load {
  /** What is asked of the host; it may exceed 100. */
  cpu_percent: number;
  memory_percent: number;
}

export interface PlannedHost {
  name: string;
  /** Why it takes no part; it then has no loads. */
  why: string | null;
  before: Load | null;
  after: Load | null;
}

interface Mode {
  mode: string;
  in_force: boolean;
  kept_from_acting_by: string | null;
  goal: string;
  eagerness: number;
  interval_ms: number;
  held: { by: string; why: string } | null;
  /** What Wardom is migrating by itself. */
  round: Move[];
}

export interface Plan extends Mode {
  moves: Move[];
  conflicts: { guests: string[]; what: string }[];
  hosts: PlannedHost[];
}

export interface Applying {
  by: string;
  since_ms: number;
  finished: boolean;
  moves: AppliedMove[];
}

export interface BalanceStatus extends Mode {
  applying: Applying | null;
  moved: Migration[];
  silent: SilentHost[];
}

export function modeText({ mode, in_force, kept_from_acting_by }: Pick<Mode, "mode" | "in_force" | "kept_from_acting_by">): string {
  if (in_force) return `${mode}: Wardom migrates guests by itself`;
  if (kept_from_acting_by !== null) return `${mode}, but only advice, because ${kept_from_acting_by} has another mode`;
  return mode === "act" ? "act, but only advice so far" : `${mode}: guests migrate only when a plan is approved`;
}

export function isMigrating({ round, applying }: Pick<BalanceStatus, "round" | "applying">): boolean {
  return applying?.finished === false || round.length > 0;
}

/** Why no plan can be approved now. The mode and the time windows bind only Wardom itself. */
export function approvalObstacle({ held }: Pick<BalanceStatus, "held">): string | undefined {
  return held === null || held.by === "off" || held.by === "window" ? undefined : held.why;
}

/** The end of the scale of load bars: 100 %, or the next 50 % above the highest load, up to 400 %. */
export function scaleEnd(percents: number[]): number {
  return Math.min(Math.ceil(Math.max(100, ...percents) / 50) * 50, 400);
}

/** Hosts that are left out for the same reason share an entry. */
export function leftOut(hosts: PlannedHost[]): { why: string; hosts: string[] }[] {
  const reasons = new Set(hosts.flatMap(({ why }) => why ?? []));
  return [...reasons].map((why) => ({ why, hosts: hosts.filter((host) => host.why === why).map(({ name }) => name) }));
}
