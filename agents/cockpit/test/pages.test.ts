// The pure parts of the pages What if, Migrations, Balance, Health and Audit.
import assert from "node:assert/strict";
import { test } from "node:test";
import { argumentsOf, readEntries, type Entry } from "../src/pages/audit/entries";
import { approvalObstacle, leftOut, scaleEnd } from "../src/pages/balance/plan";
import { needsAttention, remedyFor, worstFirst, type HostHealth } from "../src/pages/health/health";
import { initiator, isCancellable, percentCopied } from "../src/pages/migrations/migration";
import type { ListedRecovery } from "../src/pages/recovery/types";
import { arrivals, obstacles, usualDowntime } from "../src/pages/whatif/outcome";

test("what if: guests are grouped by target, and hosts by obstacle", () => {
  const guest = (name: string, to: string | null) => ({ name, from: "n1", to, why: "", rejected: [] });
  assert.deepEqual(arrivals([guest("a", "n2"), guest("b", "n3"), guest("c", null), guest("d", "n3")]),
    [{ host: "n3", guests: ["b", "d"] }, { host: "n2", guests: ["a"] }]);
  assert.deepEqual(obstacles([{ host: "n2", why: "has 9 MiB" }, { host: "n3", why: "is to be avoided" }, { host: "n4", why: "is to be avoided" }]),
    [{ why: "is to be avoided", hosts: ["n3", "n4"] }, { why: "has 9 MiB", hosts: ["n2"] }]);
});

test("what if: the expected downtime rests only on like recoveries", () => {
  const past = (cause: string, proof: string, longest_down_ms: number | null) => ({ cause, proof, longest_down_ms }) as ListedRecovery;
  const all = [900, 10_000, 700, null].map((ms) => past("power-loss", "power-off", ms)).concat(past("hang", "lease-expired", 42_000));
  assert.deepEqual(usualDowntime(all, "power-loss"), { ms: 900, of: 3 });
  assert.equal(usualDowntime(all, "hang"), null);
});

test("migrations: progress stays within 0 and 100 %, and a switched guest cannot be called back", () => {
  assert.deepEqual([25, 500, 0].map((remaining_bytes) => percentCopied({ total_bytes: 100, remaining_bytes })), [75, 0, 100]);
  assert.equal(percentCopied({ total_bytes: 0, remaining_bytes: 0 }), null);
  const cases = [["queued", null], ["running", "pre-copy"], ["running", "post-copy"], ["verifying", "pre-copy"], ["done", "pre-copy"]] as const;
  assert.deepEqual(cases.map(([state, mode]) => isCancellable({ state, mode })), [true, true, false, false, false]);
  assert.equal(initiator({ by: null, cause: "health" }), "Wardom, for health");
});

test("balance: the mode and the time windows do not keep a person from approving", () => {
  assert.deepEqual(["off", "window", "recovery"].map((by) => approvalObstacle({ held: { by, why: "held" } })), [undefined, undefined, "held"]);
  assert.deepEqual([[], [100], [122], [9000]].map(scaleEnd), [100, 100, 150, 400]);
  const host = (name: string, why: string | null) => ({ name, known: true, why, before: null, after: null });
  assert.deepEqual(leftOut([host("n1", "dead"), host("n2", null), host("n3", "dead")]), [{ why: "dead", hosts: ["n1", "n3"] }]);
});

test("health: the worst host is first, and one that a brake holds still needs attention", () => {
  const host = (name: string, state: string, reported = state) =>
    ({ name, state, reported, findings: [], latched: false, probation: false }) as unknown as HostHealth;
  const hosts = worstFirst([host("n10", "healthy"), host("n2", "healthy"), host("n3", "watch"), host("n4", "watch", "evacuating"),
    host("n5", "quarantined"), host("n6", "unknown")]);
  assert.deepEqual(hosts.map(({ name }) => name), ["n5", "n4", "n3", "n6", "n2", "n10"]);
  assert.deepEqual(hosts.filter(needsAttention).length, 3);
  assert.match(remedyFor({ component: "constructor", latched: true }), /^Look at .* clear the host/);
});

test("audit: a download reads on through empty pages, and stops at its limit", async () => {
  const sizes = [2, 0, 3, 4];
  const askPage = (limit: number, cursor: string | null) => {
    const index = Number(cursor);
    const entries = Array<Entry>(Math.min(sizes[index] ?? 0, limit)).fill({} as Entry);
    return Promise.resolve({ entries, next: index + 1 < sizes.length ? String(index + 1) : null, hosts: [], behind: [] });
  };
  const [all, some] = [await readEntries(askPage, 100), await readEntries(askPage, 4)];
  assert.deepEqual([all.entries.length, all.next], [9, null]);
  assert.deepEqual([some.entries.length, some.next], [4, "3"]);
});

test("audit: Until includes its minute", () => {
  const { since, until, user } = argumentsOf({ since: "2026-03-01T12:00", until: "2026-03-01T12:00", user: "root" });
  assert.deepEqual([Number(until) - Number(since), user], [59_999, "root"]);
});
