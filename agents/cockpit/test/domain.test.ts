import assert from "node:assert/strict";
import { test } from "node:test";
import { IDLE_MS, migrationCue, waitAfter } from "../src/pages/migrations/pace";
import { distinctName, withDoubts, withDown } from "../src/views/domain";

test("guests of one name are told apart by their UUIDs", () => {
  const all = [["db", "aaaaaaaa-1"], ["web", "bbbbbbbb-1"], ["web", "cccccccc-1"], ["web", "cccccccc-2"]].map(([name = "", uuid = ""]) => ({ name, uuid }));
  assert.deepEqual(all.map((guest) => distinctName(guest, all)), ["db", "web (bbbbbbbb)", "web (cccccccc-1)", "web (cccccccc-2)"]);
});

test("nobody confirms the guests of a host whose wardomd is down", () => {
  const { guests } = withDoubts({ hosts: [{ name: "n1", state: "daemon-down" }], guests: [{ owner: "n1", state: "running" }] });
  assert.equal(guests[0]?.state, "unconfirmed");
});

test("a guest that is off and should run is down", () => {
  assert.deepEqual((["running", "stopped"] as const).map((wanted) => withDown({ state: "stopped", wanted }).state), ["down", "stopped"]);
});

test("all hosts are asked every second only while a guest migrates", () => {
  const wait = (...states: string[]) => waitAfter(states.map((state) => ({ state })));
  assert.deepEqual([wait(), wait("done"), wait("queued", "done"), wait("queued", "running")], [IDLE_MS, IDLE_MS, 3000, 1000]);
});

test("a guest's new host is a cue to ask, and a host's load is none", () => {
  const cue = (owner: string, load: number) => {
    const hosts = [{ state: "alive", health: "healthy", load }];
    return migrationCue({ migrations: [], hosts, guests: [{ owner }] });
  };
  assert.equal(cue("n1", 1), cue("n1", 2));
  assert.notEqual(cue("n1", 1), cue("n2", 1));
});
