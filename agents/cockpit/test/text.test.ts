import assert from "node:assert/strict";
import { test } from "node:test";
import { toCsv } from "../src/text/csv";
import { count, formatBytes, formatDuration, formatMib, formatNumber } from "../src/text/format";
import { compare, filterRows } from "../src/text/rows";
import { gravity, toneOf } from "../src/text/tones";

test("a CSV cell is never a formula, and never breaks its row", () => {
  assert.equal(toCsv([["=1+1", " @x", "-a", "\t=b", -3, null]]), "'=1+1,' @x,'-a,' =b,-3,\n");
  assert.equal(toCsv([['a,"b"', "c\nd", "e;f", "<b>"]]), '"a,""b""",c d,"e;f",<b>\n');
});

test("durations round into the next unit", () => {
  const shown = [0, 999.6, 3140, 59_960, 125_000, 3_599_900, 12_000_000, 90_000_000, null].map(formatDuration);
  assert.deepEqual(shown, ["0 ms", "1 s", "3.1 s", "1 min", "2 min 5 s", "1 h", "3 h 20 min", "1 d 1 h", "–"]);
});

test("sizes and numbers", () => {
  assert.deepEqual([formatBytes(0), formatBytes(1536), formatMib(2048), formatMib(null)], ["0 B", "1.5 KiB", "2 GiB", "–"]);
  assert.deepEqual([0.012345, 12.345, 12345.6].map(formatNumber), ["0.0123", "12.3", "12,346"]);
  assert.deepEqual([count(1, "host"), count(2000, "host")], ["1 host", "2,000 hosts"]);
});

test("rows sort naturally, and every word of a filter counts", () => {
  assert.deepEqual(["n10", null, "n2"].sort(compare), ["n2", "n10", null]);
  assert.deepEqual(filterRows(["Web on n1", "web on n2", "db.* on n1"], " N1 web", String), ["Web on n1"]);
  assert.deepEqual(filterRows(["web", "db.*"], ".*", String), ["db.*"]);
});

test("an unknown word has no tone, even one that every object has", () => {
  assert.deepEqual(["dead", "constructor", "__proto__", null].map(toneOf), ["bad", "unknown", "unknown", "unknown"]);
  assert.ok(gravity("dead") < gravity("suspect") && gravity("suspect") < gravity("alive"));
});
