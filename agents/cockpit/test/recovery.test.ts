import assert from "node:assert/strict";
import { test } from "node:test";
import { spread, timeAxis } from "../src/pages/recovery/axis";
import { guestOf, lanesOf, neighbour } from "../src/pages/recovery/lanes";
import type { Outage, Step, Timeline } from "../src/pages/recovery/types";
import { downtimeText } from "../src/pages/recovery/words";

const FIRST_SIGN = 1_000_000;
const step = (t_ms: number, what: string, text = what): Step => ({ t_ms, on: "n2", what, detail: text, text });
const outage = (name: string, to: string | null, down_ms: number | null, result: string): Outage =>
  ({ name, from: "n1", to, down_ms, result, down_bound: "exact", down_since_ms: FIRST_SIGN, down_since: "" });
const timeline = (steps: Step[], guests: Outage[]): Timeline =>
  ({ id: "1", host: "n1", cause: "", cause_text: "", proof: "power-off", first_sign: FIRST_SIGN, finished: true, unprotected: [], steps, guests });

test("half a second of steps after 42 s of waiting gets a good part of the axis", () => {
  const { stretches, position } = timeAxis([0, 400, 32_000, 42_000, 42_010, 42_500]);
  assert.equal(stretches.filter(({ cut }) => cut).length, 2);
  assert.ok(position(42_500) - position(42_000) > 30);
  const scale = (from: number, to: number) => (position(to) - position(from)) / (to - from);
  assert.ok(Math.abs(scale(0, 400) - scale(42_000, 42_500)) < 1e-9, "both sides of a cut have one scale");
});

test("an axis without a long wait is linear", () => {
  const { stretches, position, ticks } = timeAxis([0, 400, 411, 800]);
  assert.equal(stretches.length, 1);
  assert.equal(position(400), 50);
  assert.deepEqual(ticks.slice(0, 3).map(({ label }) => label), ["0.0 s", "0.1 s", "0.2 s"]);
});

test("any times lie on the axis in their order, and ticks keep their distance", () => {
  const cases = [[0], [0, 0], [0, 1], [0, 50_000], [0, 1, 50_000], [0, 5, 86_400_000, 86_400_001], [0, 9e3, 18e3, 27e3, 36e3, 45e3, 54e3, 54_001]];
  for (const times of cases) {
    const { position, ticks } = timeAxis(times);
    const lefts = times.map(position);
    assert.ok(lefts.every((left, index) => left >= (lefts[index - 1] ?? 0) && left < 100.001), String(times));
    assert.ok(ticks.length > 0 && ticks.every(({ left }, index) => left - (ticks[index - 1]?.left ?? -100) > 7.99), String(times));
  }
});

test("marks are moved apart, and stay on the axis", () => {
  assert.deepEqual(spread([10, 10, 11, 50, 100, 100], 2), [10, 12, 14, 50, 98, 100]);
  assert.ok(spread(Array<number>(200).fill(100), 2).every((left) => left >= 0 && left <= 100));
});

test("a step belongs to the guest with the longest name that its text begins with", () => {
  const guests = new Set(["web", "web to", "a: b", "dead,"]);
  assert.equal(guestOf(step(0, "assigned", "web to to n2: why"), guests), "web to");
  assert.equal(guestOf(step(0, "starting", "a: b: libvirt starts it"), guests), "a: b");
  assert.equal(guestOf(step(0, "guest-down", "libvirt reports web as crashed"), guests), "web");
  assert.equal(guestOf(step(0, "running", "web2 runs here"), guests), undefined);
  assert.equal(guestOf(step(0, "verdict", "dead, by power-off"), guests), undefined);
});

const MIXED = timeline(
  [step(0, "last-sign"), step(400, "verdict"), step(410, "unplaced", "big has no place"), step(420, "starting", "g1: starts"),
    step(600, "running", "g1 runs here")],
  [outage("g1", "n2", 600, "running"), outage("big", null, null, "unplaced")]);

test("lanes show silence, death, downtime and start; a guest without a host comes first", () => {
  const { failed, targets } = lanesOf(MIXED, 900);
  assert.deepEqual(failed.bars, [{ kind: "silent", from: 0, to: 400 }, { kind: "dead", from: 400, to: 900 }]);
  assert.deepEqual(targets.map(({ host }) => host), [null, "n2"]);
  assert.deepEqual(targets[0]?.guests[0]?.bars, [{ kind: "down", from: 0, to: 900 }]);
  assert.deepEqual(targets[1]?.guests[0]?.bars, [{ kind: "down", from: 0, to: 420 }, { kind: "starting", from: 420, to: 600 }]);
});

test("200 guests fold into their hosts' lanes, and no step is lost", () => {
  const guests = Array.from({ length: 200 }, (_, n) => outage(`g${n}`, `n${2 + (n % 10)}`, 1200 + n, "running"));
  const steps = guests.flatMap(({ name }, n) => [step(1000 + n, "starting", `${name}: starts`), step(1200 + n, "running", `${name} runs here`)]);
  const { failed, targets } = lanesOf(timeline(steps, guests), 1400);
  assert.deepEqual(targets.map(({ host }) => host).slice(-3), ["n9", "n10", "n11"]);
  assert.deepEqual(targets[0]?.bars, [{ kind: "starting", from: 1000, to: 1390 }]);
  assert.deepEqual(targets[0]?.marks.map((mark) => mark.step.text), ["g190 runs here"]);
  assert.equal(failed.marks.length, 0);
  assert.ok(targets.every((target) => target.guests.every(({ marks }) => marks.length === 2)));
});

test("arrow keys move along a lane, and to the nearest step of the next lane that has one", () => {
  const { failed, targets } = lanesOf(MIXED, 900);
  const lanes = [failed.marks, [], targets[1]?.guests[0]?.marks ?? []];
  const [first, verdict] = failed.marks;
  assert.ok(first && verdict);
  assert.equal(neighbour(lanes, first, "ArrowRight"), verdict);
  assert.equal(neighbour(lanes, first, "ArrowLeft"), first);
  assert.equal(neighbour(lanes, verdict, "ArrowDown")?.step.what, "starting");
  assert.equal(neighbour(lanes, verdict, "Tab"), undefined);
});

test("a downtime that is only a bound says so", () => {
  assert.equal(downtimeText({ ...outage("g", "n2", 3100, "running"), down_bound: "at-most" }), "at most 3.1 s");
  assert.equal(downtimeText(outage("g", null, null, "unplaced")), "not running");
});
