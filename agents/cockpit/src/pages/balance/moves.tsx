// A plan's migrations: proposed, to be approved, and being carried out.
import { Alert, List, ListItem } from "@patternfly/react-core";
import { Confirm } from "../../parts/action";
import { Section, Words } from "../../parts/layout";
import { GuestLink, HostLink } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { count, formatDuration, formatNumber, formatTime } from "../../text/format";
import type { BalancePlanRequest } from "../../views/interface";
import { phaseOf, type Migration } from "../migrations/migration";
import { MigrationProgress } from "../migrations/parts";
import type { AppliedMove, Applying, Move, Plan, Route } from "./plan";

const ROUTE: Column<Route>[] = [
  { title: "Guest", value: (move) => move.guest, render: (move) => <GuestLink name={move.guest} uuid={move.uuid} /> },
  { title: "From", value: (move) => move.from, render: (move) => <HostLink name={move.from} /> },
  { title: "To", value: (move) => move.to, render: (move) => <HostLink name={move.to} /> },
];

const MOVE_COLUMNS: Column<Move>[] = [
  ...ROUTE,
  { title: "Reason", value: (move) => `${move.reason}: ${move.why}`, render: (move) => <><strong>{move.reason}:</strong> <Words text={move.why} /></> },
  { title: "CPU time gained", value: (move) => `${formatNumber(move.gain_cpu_s)} s`, order: (move) => move.gain_cpu_s },
  { title: "CPU time spent", value: (move) => `${formatNumber(move.cost_cpu_s)} s`, order: (move) => move.cost_cpu_s },
  { title: "Takes about", value: (move) => formatDuration(move.time_ms), order: (move) => move.time_ms },
];

const keyOf = (move: Route) => `${move.uuid} ${move.to}`;

export function Moves({ label, moves, empty = "" }: { label: string; moves: Move[]; empty?: string }) {
  return <DataTable label={label} columns={MOVE_COLUMNS} rows={moves} rowKey={keyOf} empty={empty} />;
}

/** `options` are those with which the plan was made. */
export function Approval({ plan, options }: { plan: Plan; options: BalancePlanRequest }) {
  const { moves, held } = plan;
  const outsideWindows = held?.by === "window";
  return (
    <Confirm title={`Migrate ${count(moves.length, "guest")}?`} confirm="Migrate" done="The plan is being carried out"
      action={{ do: "balance-apply", ...options, now: outsideWindows, moves }}>
      <List>{moves.map((move) => <ListItem key={keyOf(move)}><bdi>{move.guest}</bdi> from {move.from} to {move.to}</ListItem>)}</List>
      <p>
        They migrate live, one after the other, in about {formatDuration(moves.reduce((sum, move) => sum + move.time_ms, 0))}. Each guest
        pauses briefly when it switches. This goes on if you close the console. If the plan is out of date, nothing migrates.
      </p>
      {outsideWindows && <Alert isInline variant="warning" component="p" title="This is outside the time windows for migrations. They begin now all the same." />}
    </Confirm>
  );
}

/** `migrations`: those for balance, of which one may show this plan's progress. */
export function Applied({ applying, migrations }: { applying: Applying; migrations: Migration[] }) {
  const { by, since_ms, finished, moves } = applying;
  const done = moves.filter(({ state }) => state === "done").length;
  const state: Column<AppliedMove> = {
    title: "State",
    value: (move) => move.state,
    render: (move) => {
      const running = move.state === "migrating" && migrations.find((one) => one.uuid === move.uuid && phaseOf(one) !== "ended");
      if (running) return <MigrationProgress migration={running} />;
      return <><StateLabel state={move.state} tone={move.state === "skipped" ? "off" : undefined} /><div className="wd-quiet"><Words text={move.why} /></div></>;
    },
  };
  const tone = !finished ? "busy" : done < moves.length ? "warning" : "good";
  return (
    <Section title={finished ? "Last approved plan" : "Approved plan"}
      actions={<span role="status"><StateLabel state={`${done} of ${moves.length} migrated`} tone={tone} /></span>}>
      <p className="wd-quiet">Approved by <bdi>{by}</bdi> at {formatTime(since_ms)}.</p>
      <DataTable<AppliedMove> label="Approved migrations" columns={[...ROUTE, state]} rows={moves} rowKey={keyOf} empty="It had no migration." />
    </Section>
  );
}
