import { Alert, Button } from "@patternfly/react-core";
import { usePoll } from "../../link/poll";
import { Page, Section, Words } from "../../parts/layout";
import { GuestLink, GuestLinks, HostLink, HostLinks } from "../../parts/links";
import { DataTable, type Column } from "../../parts/table";
import { Empty, View } from "../../parts/view";
import { go, useRoute } from "../../router";
import { count } from "../../text/format";
import { useDomain } from "../../views/domain";
import type { Placement, WhatIf } from "../../views/interface";
import { arrivals, obstacles } from "./outcome";
import { HostPicker } from "./picker";
import { ExpectedTimes } from "./times";

const GUEST: Column<Placement> = { title: "Guest", value: (one) => one.name, render: (one) => <GuestLink name={one.name} /> };
const FROM: Column<Placement> = { title: "From", value: (one) => one.from, render: (one) => <HostLink name={one.from} /> };
const WHY: Column<Placement> = { title: "Why", value: (one) => one.why, render: (one) => <Words text={one.why} /> };
const RULED_OUT: Column<Placement> = {
  title: "Ruled out",
  value: ({ rejected, more_rejected: more }) =>
    rejected.map(({ host, why }) => `${host} ${why}`).join("; ") + (more ? `; and ${more} more` : ""),
  render: ({ rejected, more_rejected: more = 0 }) => <RuledOut rejected={rejected} more={more} />,
};
const TO: Column<Placement> = { title: "To", value: (one) => one.to, render: (one) => <HostLink name={one.to} /> };

const reasons = (guests: Placement[]) => (guests.some(({ rejected }) => rejected.length > 0) ? [WHY, RULED_OUT] : [WHY]);

const ARRIVAL_COLUMNS: Column<{ host: string; guests: string[] }>[] = [
  { title: "Host", value: (one) => one.host, render: (one) => <HostLink name={one.host} /> },
  { title: "Takes", value: (one) => count(one.guests.length, "guest"), order: (one) => one.guests.length },
  { title: "Guests", value: (one) => one.guests.join(", "), render: (one) => <GuestLinks names={one.guests} /> },
];

function RuledOut({ rejected, more }: Pick<Placement, "rejected"> & { more: number }) {
  const shownAtOnce = 3;
  const lines = obstacles(rejected).map(({ why, hosts }) => <div key={why}><HostLinks names={hosts} />: {why}</div>);
  if (more > 0) lines.push(<div key="more">and {count(more, "other host")}</div>);
  if (lines.length === 0) return <span className="wd-quiet">no host</span>;
  if (lines.length <= shownAtOnce) return lines;
  return <details><summary>{count(rejected.length + more, "host")}</summary>{lines}</details>;
}

function Verdict({ failed, total, unplaced }: { failed: string[]; total: number; unplaced: number }) {
  const title = unplaced > 0 ? `${unplaced} of ${count(total, "guest")} would find no host`
    : total === 0 ? "No guest that Wardom recovers runs there"
    : total === 1 ? "The guest would find a host" : `All ${count(total, "guest")} would find a host`;
  return (
    <Alert isInline role="status" variant={unplaced > 0 ? "danger" : total > 0 ? "success" : "info"} component="p" title={title}>
      If <HostLinks names={failed} /> failed now.
    </Alert>
  );
}

function Outcome({ outcome, unread }: { outcome: WhatIf; unread: string[] }) {
  const unplaced = outcome.guests.filter(({ to }) => to === null);
  const placed = outcome.guests.filter(({ to }) => to !== null);
  const keyOf = (one: Placement) => String(outcome.guests.indexOf(one));
  return (
    <>
      <Verdict failed={outcome.failed} total={outcome.guests.length} unplaced={unplaced.length} />
      {!outcome.armed && <Alert isInline variant="warning" component="p" title="The domain is disarmed: nothing is restarted until it is armed" />}
      {outcome.placed_by_pacemaker.length > 0 && (
        <Alert isInline variant="info" component="p" title="Pacemaker places these guests, so they are left out">
          <GuestLinks names={outcome.placed_by_pacemaker} />
        </Alert>
      )}
      {unplaced.length > 0 && (
        <Section title="Would stay down">
          <DataTable label="Guests without a host" columns={[GUEST, FROM, ...reasons(unplaced)]} rows={unplaced} rowKey={keyOf} perPage={10} csv="whatif-unplaced.csv" empty="" />
        </Section>
      )}
      {placed.length > 0 && (
        <>
          <div className="wd-columns">
            <Section title="Hosts that take over">
              <DataTable label="Hosts that take over" columns={ARRIVAL_COLUMNS} rows={arrivals(placed)} rowKey={(one) => one.host} perPage={10} empty="" />
            </Section>
            <Section title="Expected downtime"><ExpectedTimes unread={unread} /></Section>
          </div>
          <Section title="Would restart">
            <DataTable label="Guests that would restart" columns={[GUEST, FROM, TO, ...reasons(placed)]} rows={placed} rowKey={keyOf} csv="whatif.csv" empty="" />
          </Section>
        </>
      )}
    </>
  );
}

export function WhatIfPage() {
  const domain = useDomain();
  // One option with commas, because Cockpit 287 garbles an option that is given three times.
  const chosen = [...new Set(useRoute().options("fail").join().split(",").filter(Boolean))];
  const choose = (hosts: string[]) => go("whatif", { fail: hosts.join() || undefined }, true);
  const outcome = usePoll(chosen.length > 0 ? { do: "whatif", fail: chosen } : null, 10_000, 15_000);
  const unread = domain.data?.hosts.filter(({ name, power }) => power === null && chosen.includes(name)).map(({ name }) => name) ?? [];
  return (
    <Page title="What if">
      <Section title="If these hosts failed together"
        actions={<Button variant="link" isInline isDisabled={chosen.length === 0} onClick={() => choose([])}>Clear the choice</Button>}>
        <View poll={domain}>{({ hosts }) => <HostPicker hosts={hosts} chosen={chosen} onChange={choose} />}</View>
      </Section>
      {chosen.length === 0
        ? <Empty>Choose one or more hosts to see where their guests would restart. Nothing is changed.</Empty>
        : <View poll={outcome}>{(result) => <Outcome outcome={result} unread={unread} />}</View>}
    </Page>
  );
}
