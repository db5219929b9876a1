// The results of `balance-plan` and `balance-status`, and what the page derives from them.

import type { BalanceHost as PlannedHost, BalanceMove as Move, BalanceStatus } from "../../views/interface";

export type { PlannedHost, Move, BalanceStatus };
export type { AppliedMove, AppliedPlan as Applying, BalanceLoad as Load, BalancePlan as Plan } from "../../views/interface";
export type Route = Pick<Move, "guest" | "uuid" | "from" | "to">;

export function modeText({ mode, in_force, kept_from_acting_by }: Pick<BalanceStatus, "mode" | "in_force" | "kept_from_acting_by">): string {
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
