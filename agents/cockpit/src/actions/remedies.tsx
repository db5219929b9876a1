// The buttons that carry out a problem's remedy, by the problem's id.
import { href } from "../router";
import type { Domain } from "../views/domain";
import type { Problem } from "../views/problems";
import { ArmButton } from "./domain";
import { GuestActions } from "./guest";
import { HostActions } from "./host";
import { ProtectButton } from "./protect";

// The labels of the buttons of the hosts or guests that the problem is about.
const OF_HOST = new Map([
  ["host-dead", ["Power on"]],
  ["host-in-maintenance", ["End maintenance"]],
  ["host-unhealthy", ["Start maintenance", "Clear health"]],
  ["power-off-hit-another-host", ["Confirm dead"]],
]);
const OF_GUEST = new Map([
  ["guest-failed", ["Retry"]],
  ["guest-record-outdated", ["Start", "Retry"]],
  ["guest-silent", ["Stop"]],
  ["guest-cannot-leave", ["Migrate"]],
  ["guest-cannot-return", ["Migrate"]],
  ["rule-broken", ["Migrate"]],
]);
const MOST_GUESTS = 2;

export function hasButtons({ id }: Problem): boolean {
  return OF_HOST.has(id) || OF_GUEST.has(id) || ["disarmed", "unprotected-guest-stays", "no-room-after-failure"].includes(id);
}

export function RemedyButtons({ problem, domain }: { problem: Problem; domain: Domain }) {
  const { id } = problem;
  const hosts = OF_HOST.has(id) ? domain.hosts.filter(({ name }) => name === problem.hosts[0]) : [];
  const guests = OF_GUEST.has(id) ? domain.guests.filter(({ name }) => problem.guests.includes(name)).slice(-MOST_GUESTS) : [];
  return (
    <div className="wd-row wd-remedies">
      {id === "disarmed" && !domain.armed && <ArmButton domain={domain} asRemedy />}
      {id === "unprotected-guest-stays" && <ProtectButton domain={domain} preset={problem.guests[0]} name={`Remedy: Protect ${problem.guests[0]}`} />}
      {id === "no-room-after-failure" && <a href={href("whatif", { fail: problem.hosts })}>See where its guests would go</a>}
      {hosts.map((host) => <HostActions key={host.name} host={host} self={domain.self} remedies={OF_HOST.get(id)} />)}
      {guests.map((guest) => <GuestActions key={guest.uuid} guest={guest} domain={domain} inRow remedies={OF_GUEST.get(id)} />)}
    </div>
  );
}
