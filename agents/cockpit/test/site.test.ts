import assert from "node:assert/strict";
import { test } from "node:test";
import { conditionOf, entriesOf, search, sum, tally, type SiteDomain } from "../src/views/site";

function domain(name: string, more: Partial<SiteDomain> = {}): SiteDomain {
  const problems = { critical: 0, warning: 0, note: 0 };
  return { name, id: 1, lock_version: 1, own: false, decider: null, guardian: null, armed: true, console: null, hosts: { total: 1, alive: 1 }, guests: { total: 0 }, problems, ...more };
}

test("a search finds hosts and guests of all domains, the exact name first", () => {
  const entries = entriesOf({
    domains: [domain("d1"), domain("d2")],
    hosts: [["webhost", 0, "alive", 1, ""], ["n2", 1, "dead", 1, ""]],
    guests: [["__proto__", 0, "running"], ["web", 1, "lost"], ["stray", -1, "lost"]],
  });
  const found = (text: string) => search(entries, text).map((entry) => `${entry.kind} ${entry.name} ${entry.host} ${entry.domain?.name}`);
  assert.deepEqual(found("WEB"), ["guest web n2 d2", "host webhost undefined d1"]);
  assert.deepEqual(found("lost"), ["guest web n2 d2", "guest stray undefined undefined"]);
  assert.deepEqual(found("__proto__"), ["guest __proto__ webhost d1"]);
});

test("counts add up by state", () => {
  assert.deepEqual(sum([tally(["alive", "dead", "alive"]), { total: 1, dead: 1 }]), { total: 4, alive: 2, dead: 2 });
});

test("a domain is ok only if that is known", () => {
  const conditions = [
    {},
    { problems: { critical: 0, warning: 0, note: 2 } },
    { problems: { critical: 1, warning: 1, note: 0 }, armed: false },
    { armed: false },
    { hosts: { total: 2, alive: 1, checking: 1 } },
    { hosts: { total: 2, "never-seen": 2 } },
  ].map((more) => conditionOf(domain("d", more)));
  assert.deepEqual(conditions, ["ok", "ok", "critical", "disarmed", "checking", "unknown"]);
});
