import assert from "node:assert/strict";
import { test } from "node:test";
import { stateOf, tasksOf } from "../src/pages/tasks/tasks";
import type { CheckedEntry, Operation } from "../src/views/interface";

function trail(...entries: Partial<CheckedEntry>[]): CheckedEntry[] {
  const usual = { chain: "a", kind: "change", user: "root", result: "requested", request: null };
  return entries.map((one, index) => ({ ...usual, seq: index + 1, unix_ms: 1000 * index, ...one }) as CheckedEntry).reverse();
}
const rows = (entries: CheckedEntry[], operations: Operation[] = []) =>
  tasksOf(entries, operations).map((task) => [task.request.action, stateOf(task), task.entries.length]);

test("a request and its result are one task, and Wardom's own entries are none", () => {
  assert.deepEqual(rows(trail(
    { action: "guest-migrate" }, { action: "arm" }, { action: "verdict", kind: "wardom", result: "ok" },
    { action: "guest-migrate", request: 1, result: "failed" },
  )), [["arm", "no result yet", 1], ["guest-migrate", "failed", 2]]);
});

test("a command takes in what it asks for while it runs, but not another user's request", () => {
  const entries = trail(
    { action: "host-update", kind: "direct" }, { action: "host-maintenance" }, { action: "host-maintenance", request: 2, result: "ok" },
    { action: "guest-set", user: "operator1", result: "ok" },
  );
  const running = { id: "x", kind: "host-update", by: "root on n1", host: "n2", step: "rebooting", since_ms: 20 };
  assert.deepEqual(rows(entries, [running]), [["guest-set", "ok", 1], ["host-update", "under way", 3]]);
  assert.equal(rows(entries).length, 3);
});
