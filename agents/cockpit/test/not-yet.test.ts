import assert from "node:assert/strict";
import { test } from "node:test";
import { Failure } from "../src/link/daemon";
import { untilReady } from "../src/link/not-yet";

const notYet = new Failure("answer", "not yet", undefined, { exit: 4 });
const after = (...failures: Failure[]) => () => {
  const failure = failures.shift();
  return failure ? Promise.reject(failure) : Promise.resolve("done");
};

test("an action is repeated while wardomd says not yet", async () => {
  const waits: string[] = [];
  assert.equal(await untilReady(after(notYet, notYet), 600_000, (why) => waits.push(why)), "done");
  assert.deepEqual(waits, ["not yet", "not yet"]);
});

test("but not beyond its time, and never after silence or a refusal", async () => {
  await assert.rejects(untilReady(after(notYet), 0, String), notYet);
  for (const failure of [new Failure("silence", "none"), new Failure("answer", "no", undefined, { exit: 3 })])
    await assert.rejects(untilReady(after(failure), 600_000, String), failure);
});
