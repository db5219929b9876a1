import assert from "node:assert/strict";
import { test } from "node:test";
import { changesOf, conflictsOf, errorOf, formOf, type RuleForm } from "../src/pages/guest/rule-changes";

const before = formOf({ priority: 5, prefer: ["n1", "n2"], apart: ["a", "b"], after: ["db"], up_when: "30s", together: "shop" });
const sent = (edits: Partial<RuleForm>) => changesOf(before, { ...before, ...edits }).map(({ rule, to }) => [rule, to]);

test("another spelling or order is no change", () => {
  assert.deepEqual(sent({ priority: " 05", prefer: ["n2", "n1"], apart: "b a,", max_pause: "" }), []);
});

test("only what was changed is sent, and an emptied rule is taken back", () => {
  assert.deepEqual(sent({ priority: "-7", apart: "", after: [], up_when: "" }), [["priority", -7], ["apart", []], ["after", []], ["up_when", "started"]]);
  assert.deepEqual(sent({ together: " ", alive_when: "" }), [["together", "none"]]);
  assert.deepEqual(sent({ isolation: "kill", pinned: true }), [["isolation", "kill"], ["pinned", true]]);
  assert.deepEqual(sent({ on_crash: "restart", storage_fence: false }), [["on_crash", "restart"], ["storage_fence", false]]);
});

test("a rule that someone else has changed meanwhile is not overwritten", () => {
  const edited = { ...before, prefer: ["n1"], priority: "6" };
  const conflicts = (now: Partial<RuleForm>) => conflictsOf(before, edited, { ...before, ...now }).map(({ rule }) => rule);
  assert.deepEqual(conflicts({ prefer: ["n1", "n2", "n3"], avoid: ["n4"] }), ["prefer"]);
  assert.deepEqual(conflicts({ priority: "6", pinned: true }), []);
});

test("a priority is a whole number within its limits", () => {
  const refused = ["", "1.5", "1e2", "x", "1001", "-1000", "0"].filter((priority) => errorOf({ ...before, priority }, "priority"));
  assert.deepEqual(refused, ["", "1.5", "1e2", "x", "1001"]);
});
