// Sorts a recovery's steps into lanes: the failed host, and each target host with its guests.

import type { Outage, Step, Timeline } from "./types";

export type MarkKind = "step" | "proof" | "trouble" | "running";
export type BarKind = "silent" | "dead" | "down" | "starting";

export interface Mark {
  /** Into the timeline's steps. */
  index: number;
  step: Step;
  kind: MarkKind;
}

export interface Bar {
  kind: BarKind;
  from: number;
  to: number;
}

export interface Lane {
  bars: Bar[];
  marks: Mark[];
}

export interface GuestLane extends Lane {
  outage: Outage;
}

/** The guests that went to one host; `host` is null for those that have none. */
export interface Target extends Lane {
  host: string | null;
  guests: GuestLane[];
}

export interface Lanes {
  failed: Lane;
  targets: Target[];
}

const TROUBLE = new Set([
  "held", "kill", "reset", "storage-lost", "no-volume", "daemon-stall", "failed", "unplaced",
  "withdrawn", "locked", "timeout", "stuck", "aborted", "refused",
]);

const ABOUT_A_GUEST = new Set([
  "failed", "parting", "stays", "yielded", "waits", "unplaced", "given", "assigned", "claimed",
  "starting", "locked", "timeout", "stuck", "aborted", "refused", "running", "last-io",
  "guest-down", "guest-seen",
]);

function kindOf(step: Step): MarkKind {
  if (["verdict", "storage-fenced", "yielded"].includes(step.what)) return "proof";
  if (step.what === "running") return "running";
  return TROUBLE.has(step.what) ? "trouble" : "step";
}

/** A step names its guest at the start of its text. Names may hold spaces, so the longest counts. */
export function guestOf(step: Step, guests: { has: (name: string) => boolean }): string | undefined {
  if (!ABOUT_A_GUEST.has(step.what)) return undefined;
  const text = step.what === "guest-down" ? step.text.replace(/^libvirt reports /, "") : step.text;
  return [...text.matchAll(/[ :]/g)]
    .map((end) => text.slice(0, end.index))
    .reverse()
    .find((name) => guests.has(name));
}

function timeOf(marks: Mark[], ...names: string[]): number | undefined {
  return marks.find(({ step }) => names.includes(step.what))?.step.t_ms;
}

function failedBars(marks: Mark[], end: number): Bar[] {
  const silent = timeOf(marks, "last-sign", "last-alive", "unwatched");
  const dead = timeOf(marks, "verdict");
  const bars: Bar[] = [];
  if (silent !== undefined) bars.push({ kind: "silent", from: silent, to: dead ?? end });
  if (dead !== undefined)
    bars.push({ kind: "dead", from: dead, to: Math.max(dead, timeOf(marks, "booted") ?? end) });
  return bars;
}

function guestBars({ outage, marks }: GuestLane, firstSign: number, end: number): Bar[] {
  if (outage.result === "stays") return [];
  const from = outage.down_since_ms - firstSign;
  const to = outage.down_ms === null ? end : from + outage.down_ms;
  const started = outage.result === "running" || outage.result === "starting";
  const start = started ? timeOf([...marks].reverse(), "starting") : undefined;
  if (start === undefined) return [{ kind: "down", from, to }];
  return [
    { kind: "down", from, to: start },
    { kind: "starting", from: start, to },
  ];
}

/** A target's own lane shows when it was starting guests, and when its last one ran. */
function targetOf(host: string | null, guests: GuestLane[]): Target {
  const starts = guests.flatMap(({ bars }) => bars.filter(({ kind }) => kind === "starting"));
  const bars: Bar[] = [];
  for (const bar of starts.sort((a, b) => a.from - b.from)) {
    const before = bars.at(-1);
    if (before !== undefined && bar.from <= before.to) before.to = Math.max(before.to, bar.to);
    else bars.push({ ...bar });
  }
  const marks = guests
    .flatMap((guest) => guest.marks.filter(({ kind }) => kind === "running"))
    .sort((a, b) => a.index - b.index);
  const complete = guests.every(({ outage }) => outage.down_ms !== null);
  return { host, guests, bars, marks: complete ? marks.slice(-1) : [] };
}

/** `end`: where the bars of what still goes on end. Guests without a host come first. */
export function lanesOf(timeline: Timeline, end: number): Lanes {
  const guests = timeline.guests.map((outage): GuestLane => ({ outage, bars: [], marks: [] }));
  const byName = new Map(guests.map((lane) => [lane.outage.name, lane]));
  const failed: Lane = { bars: [], marks: [] };
  for (const [index, step] of timeline.steps.entries()) {
    const guest = guestOf(step, byName);
    const lane = guest === undefined ? undefined : byName.get(guest);
    (lane ?? failed).marks.push({ index, step, kind: kindOf(step) });
  }
  failed.bars = failedBars(failed.marks, end);
  const byTarget = new Map<string | null, GuestLane[]>();
  for (const lane of guests) {
    lane.bars = guestBars(lane, timeline.first_sign, end);
    byTarget.set(lane.outage.to, [...(byTarget.get(lane.outage.to) ?? []), lane]);
  }
  const targets = [...byTarget].map(([host, lanes]) => targetOf(host, lanes));
  targets.sort((a, b) => (a.host ?? "").localeCompare(b.host ?? "", "en", { numeric: true }));
  return { failed, targets };
}

/** Where a key leads from a mark: along its lane, or to the nearest in time of the next lane that has any. */
export function neighbour(lanes: Mark[][], from: Mark, key: string): Mark | undefined {
  const marked = lanes.filter((marks) => marks.length > 0);
  const row = marked.findIndex((marks) => marks.includes(from));
  const own = marked[row] ?? [];
  const distance = ({ step }: Mark) => Math.abs(step.t_ms - from.step.t_ms);
  const nearest = (marks: Mark[] = []) => [...marks].sort((a, b) => distance(a) - distance(b))[0] ?? from;
  switch (key) {
    case "ArrowLeft": return own[own.indexOf(from) - 1] ?? from;
    case "ArrowRight": return own[own.indexOf(from) + 1] ?? from;
    case "Home": return own[0];
    case "End": return own.at(-1);
    case "ArrowUp": return nearest(marked[row - 1]);
    case "ArrowDown": return nearest(marked[row + 1]);
    default: return undefined;
  }
}
