import { ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { useState } from "react";
import { hostNow, TIMEOUT_MS } from "../../link/daemon";
import { usePoll } from "../../link/poll";
import { Facts, Section, Words } from "../../parts/layout";
import { GuestLink, HostLink } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { View } from "../../parts/view";
import { count, formatDuration, formatTime } from "../../text/format";
import { Picture } from "./picture";
import type { Outage, Step, Timeline } from "./types";
import { boundedText, downtimeText, offsetText, proofText } from "./words";

const STEP_COLUMNS: Column<Step & { index: number }>[] = [
  { title: "After", value: (step) => offsetText(step.t_ms), order: (step) => step.index },
  { title: "Step", value: (step) => step.what },
  { title: "Detail", value: (step) => step.text, render: (step) => <Words text={step.text} /> },
  { title: "Recorded by", value: (step) => step.on, render: (step) => <HostLink name={step.on} /> },
];

const GUEST_COLUMNS: Column<Outage & { index: number }>[] = [
  { title: "Guest", value: (guest) => guest.name, render: (guest) => <GuestLink name={guest.name} /> },
  { title: "To", value: (guest) => guest.to, render: (guest) => <HostLink name={guest.to} /> },
  {
    title: "Result",
    value: (guest) => guest.result,
    render: ({ result }) => <StateLabel state={result} tone={result === "unplaced" ? "bad" : result === "stays" ? "good" : undefined} />,
  },
  { title: "Downtime", value: downtimeText, order: (guest) => (guest.result === "stays" ? 0 : guest.down_ms) },
  { title: "Counted from", value: (guest) => guest.down_since },
];

const numbered = <T,>(rows: T[]) => rows.map((row, index) => ({ ...row, index }));

export function RecoveryState({ recovery }: { recovery: Pick<Timeline, "finished"> }) {
  return recovery.finished ? <StateLabel state="finished" /> : <StateLabel state="under way" tone="busy" />;
}

function Summary({ timeline }: { timeline: Timeline }) {
  const stopped = timeline.guests.filter(({ result }) => result !== "stays");
  const back = stopped.filter(({ down_ms }) => down_ms !== null);
  const stillDown = stopped.filter(({ down_ms }) => down_ms === null).map(({ name }) => name);
  const longest = [...back].sort((a, b) => (b.down_ms ?? 0) - (a.down_ms ?? 0))[0];
  const verdict = timeline.steps.find(({ what }) => what === "verdict");
  const none = timeline.finished ? "none to restart" : "none is assigned to a host yet";
  const { unprotected = [] } = timeline;
  const all = stopped.length + unprotected.length;
  const guests = `${back.length} of ${count(all, "guest")} restarted`;
  return (
    <div className="wd-columns wd-recovery-facts">
      <Facts facts={[
        ["First sign", formatTime(timeline.first_sign)],
        ["Cause", timeline.cause_text],
        ["Proof", proofText(timeline.proof)],
      ]} />
      <Facts facts={[
        ["Proved dead", verdict && `after ${formatDuration(verdict.t_ms)}`],
        ["Guests", all === 0 ? none : <StateLabel state={guests} tone={back.length < all ? "warning" : "good"} />],
        ["Not protected", unprotected.length > 0 && <StateLabel state={`lost with the host: ${unprotected.join(", ")}`} tone="bad" />],
        ["Longest downtime", stillDown.length > 0 ? <StateLabel state={`still down: ${stillDown.join(", ")}`} tone="bad" />
          : longest && boundedText(longest.down_ms, longest.down_bound)],
      ]} />
    </div>
  );
}

/** `cue` changes whenever the newest recovery has grown. */
export function RecoveryDetail({ id, cue }: { id: string; cue: string | undefined }) {
  const poll = usePoll({ do: "timeline", id }, 10_000, TIMEOUT_MS, { cue, waitMs: ({ finished }) => (finished ? 10_000 : 1000) });
  const [asTable, setAsTable] = useState(false);
  const switches = (
    <ToggleGroup isCompact aria-label="Form of the timeline">
      <ToggleGroupItem text="Picture" isSelected={!asTable} onChange={() => setAsTable(false)} />
      <ToggleGroupItem text="Table" isSelected={asTable} onChange={() => setAsTable(true)} />
    </ToggleGroup>
  );
  return (
    <View poll={poll}>
      {(timeline) => (
        <>
          <Section title={`Recovery of ${timeline.host ?? "a host"}`}
            actions={<div className="wd-row"><span role="status"><RecoveryState recovery={timeline} /></span>{switches}</div>}>
            <div className="wd-stack">
              <Summary timeline={timeline} />
              {asTable
                ? <DataTable label="Steps" columns={STEP_COLUMNS} rows={numbered(timeline.steps)} rowKey={({ index }) => String(index)}
                    perPage={50} csv={`recovery-${timeline.id}.csv`} empty="No step is on record." />
                : <Picture timeline={timeline} elapsedMs={hostNow() - timeline.first_sign} />}
            </div>
          </Section>
          {timeline.guests.length > 0 && (
            <Section title="Guests">
              <DataTable label="Guests of the recovery" columns={GUEST_COLUMNS} rows={numbered(timeline.guests)} rowKey={({ index }) => String(index)}
                sortBy="Downtime" descending perPage={10} csv={`recovery-${timeline.id}-guests.csv`} empty="" />
            </Section>
          )}
        </>
      )}
    </View>
  );
}
