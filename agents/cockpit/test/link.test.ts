import assert from "node:assert/strict";
import { test } from "node:test";
import { consoleUrl } from "../src/link/hosts";
import { obstacle } from "../src/link/session";
import { Failure } from "../src/link/daemon";
import { renewed, stampOf } from "../src/link/stamps";
import { href } from "../src/router";

test("any name survives an address", () => {
  for (const name of ["a/b", "..", "#x?y&z=1", "__proto__", "100%", "a+b c", "<b>é"]) {
    const address = new URL(href("guest", { name, uuid: undefined }).slice(1), "http://host");
    assert.deepEqual([address.pathname, [...address.searchParams]], ["/guest", [["name", name]]]);
  }
  assert.equal(href("whatif", { fail: ["n1", "n2"] }), "#/whatif?fail=n1&fail=n2");
});

test("another console is reached as this one was", () => {
  const url = (hostname: string, address?: string) => consoleUrl({ name: "n2", address }, "n1", "#/site", { protocol: "https:", hostname, port: "9090" });
  assert.equal(url("n1", "10.0.0.2"), "https://n2:9090/wardom#/site");
  assert.equal(url("n1.example.org"), "https://n2.example.org:9090/wardom#/site");
  assert.equal(url("10.0.0.1", "10.0.0.2"), "https://10.0.0.2:9090/wardom#/site");
  assert.equal(url("[fd00::1]", "fd00::2"), "https://[fd00::2]:9090/wardom#/site");
  assert.equal(url("10.0.0.1", "a@b/c"), "https://n2:9090/wardom#/site");
});

test("an unchanged answer stands for the last one", () => {
  const last: Record<string, unknown> = { stamp: "a", hosts: ["n1"], age_ms: 1 };
  assert.deepEqual([stampOf(last), stampOf(undefined), stampOf(null), stampOf([])], [{ stamp: "a" }, {}, {}, {}]);
  assert.equal(renewed(last, { stamp: "a", unchanged: true }), last);
  assert.deepEqual(renewed(last, { stamp: "a", unchanged: true, age_ms: 9 }), { ...last, age_ms: 9 });
  assert.deepEqual(renewed(last, { stamp: "b" }), { stamp: "b" });
});

test("an action needs the role, and a daemon that answers", () => {
  const identity = { user: "operator1", uid: 1000, role: "operator", host: "n1", domain: "d1", may: ["guest-set"] };
  assert.equal(obstacle({ identity }, "guest-set"), undefined);
  assert.match(obstacle({ identity }, "disarm") ?? "", /operator1 has the role operator/);
  assert.match(obstacle({ identity, lost: { failure: new Failure("silence", "") } }, "guest-set") ?? "", /does not answer/);
});
