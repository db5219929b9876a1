import { TIMEOUT_MS } from "../link/daemon";
import { usePoll } from "../link/poll";
import { formatTime } from "../text/format";
import type { WhyFact } from "../views/interface";
import { Section, Words } from "./layout";
import { DataTable, type Column } from "./table";
import { View } from "./view";

type Row = WhyFact & { index: number };

const COLUMNS: Column<Row>[] = [
  { title: "Time", value: (row) => formatTime(row.at_ms), order: (row) => row.index, render: (row) => <span className="wd-nowrap">{formatTime(row.at_ms)}<span className="wd-quiet">.{String(row.at_ms % 1000).padStart(3, "0")}</span></span> },
  { title: "Seen on", value: (row) => row.on },
  { title: "Source", value: (row) => row.source },
  { title: "What", value: (row) => row.what, render: (row) => <Words text={row.what} /> },
];

/** The facts that led to a host's or guest's state. Asked again at once when `state` changes. */
export function Why({ about, state, everyMs = 3000 }: { about: string; state: string; everyMs?: number }) {
  const poll = usePoll({ do: "why", about }, everyMs, TIMEOUT_MS, { cue: state });
  return (
    <Section title="Why">
      <View poll={poll}>
        {({ chain, answer = [] }) => (
          <div className="wd-stack">
            <div>{answer.map((line, index) => <p key={index}>{index === 0 ? <strong>{line}</strong> : line}</p>)}</div>
            <DataTable label="Facts" columns={COLUMNS} rows={chain.map((fact, index) => ({ ...fact, index }))} rowKey={(row) => String(row.index)}
              sortBy="Time" descending perPage={10} empty="Nothing is on record." />
          </div>
        )}
      </View>
    </Section>
  );
}
