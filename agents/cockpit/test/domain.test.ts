import assert from "node:assert/strict";
import { test } from "node:test";
import { IDLE_MS, migrationCue, waitAfter } from "../src/pages/migrations/pace";
import { distinctName } from "../src/views/domain";
import type { Migration } from "../src/views/interface";

test("guests of one name are told apart by their UUIDs", () => {
  const all = [["db", "aaaaaaaa-1"], ["web", "bbbbbbbb-1"], ["web", "cccccccc-1"], ["web", "cccccccc-2"]].map(([name = "", uuid = ""]) => ({ name, uuid }));
  assert.deepEqual(all.map((guest) => distinctName(guest, all)), ["db", "web (bbbbbbbb)", "web (cccccccc-1)", "web (cccccccc-2)"]);
});

test("all hosts are asked every second only while a guest migrates", () => {
  const wait = (...states: Migration["state"][]) => waitAfter(states.map((state) => ({ state })));
  assert.deepEqual([wait(), wait("done"), wait("queued", "done"), wait("queued", "running")], [IDLE_MS, IDLE_MS, 3000, 1000]);
});

test("a guest's new host is a cue to ask, and a host's load is none", () => {
  const cue = (owner: string, load: number) => {
    const hosts = [{ state: "alive", health: "healthy", load } as const];
    return migrationCue({ migrations: [], hosts, guests: [{ owner }] });
  };
  assert.equal(cue("n1", 1), cue("n1", 2));
  assert.notEqual(cue("n1", 1), cue("n2", 1));
});
