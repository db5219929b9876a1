import assert from "node:assert/strict";
import { test } from "node:test";
import { curveOf, formatValue, summaryOf } from "../src/history/curve";
import type { Point } from "../src/views/rows";

const at = (...times: number[]) => times.map((time): Point => [time, 1, 2, 3, 1]);

test("time without readings is a gap in the line", () => {
  const curve = curveOf({ points: at(0, 10, 100, 110), step_ms: 10_000, interval_ms: 1000 });
  assert.deepEqual([curve.times, curve.mean, curve.gaps], [[0, 10, 55, 100, 110], [2, 2, null, 2, 2], 1]);
});

test("a source that is read seldom leaves no gaps", () => {
  assert.equal(curveOf({ points: at(0, 60, 130), step_ms: 10_000, interval_ms: 60_000 }).gaps, 0);
  assert.deepEqual(curveOf({}).times, []);
});

test("the mean counts each reading", () => {
  assert.deepEqual(summaryOf([[0, 1, 2, 3, 3], [1, 0, 10, 20, 1]]), { min: 0, mean: 4, max: 20 });
  assert.equal(summaryOf([]), undefined);
});

test("values have their units", () => {
  const shown = [formatValue(2048, "B/s"), formatValue(2048, "MiB"), formatValue(41, "C"), formatValue(3, "/h"), formatValue(7), formatValue(null, "%")];
  assert.deepEqual(shown, ["2 KiB/s", "2 GiB", "41 °C", "3/h", "7", "–"]);
});
