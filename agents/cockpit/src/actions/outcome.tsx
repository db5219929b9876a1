// What wardomd foresees of an action, and what it says afterwards.
import { Alert } from "@patternfly/react-core";
import { usePoll } from "../link/poll";
import { Words } from "../parts/layout";
import { StateLabel } from "../parts/state";
import { DataTable, type Column } from "../parts/table";
import { View } from "../parts/view";
import type { GuestChanged, CheckFinding, Placement as Placed } from "../views/interface";

type Outcome = Pick<GuestChanged, "how" | "warning"> & { admission?: CheckFinding | null };

/** `done`, with what wardomd adds. */
export function told(done: string): (outcome: Outcome | null) => string {
  return (outcome) => {
    const warning = outcome?.warning ?? outcome?.admission?.why;
    return `${done}${outcome?.how ? `: ${outcome.how}` : ""}${warning ? `. Warning: ${warning}` : ""}`;
  };
}

export function Findings({ findings, variant }: { findings: CheckFinding[]; variant: "danger" | "warning" | "info" }) {
  return findings.map(({ why, fix }, index) => (
    <Alert key={index} isInline isPlain variant={variant} component="p" title={<Words text={why} />}>
      {fix && <Words text={fix} />}
    </Alert>
  ));
}

const COLUMNS: Column<Placed>[] = [
  { title: "Guest", value: (row) => row.name },
  { title: "Goes to", value: (row) => row.to ?? "", render: (row) => row.to ?? <StateLabel state="no host" tone="bad" /> },
  { title: "Why", value: (row) => row.why },
];

/** Where the guests of `host` would go without it. */
export function Placement({ host }: { host: string }) {
  const poll = usePoll({ do: "whatif", fail: [host] }, 0);
  return (
    <View poll={poll}>
      {({ guests, placed_by_pacemaker: others }) => (
        <>
          <DataTable label="Where its guests would go" columns={COLUMNS} rows={guests} rowKey={(row) => String(guests.indexOf(row))}
            sortBy="Goes to" perPage={10} withoutFilter empty={`No guest that Wardom manages has to leave ${host}.`} />
          {others.length > 0 && <p>Pacemaker places these, not Wardom: {others.join(", ")}.</p>}
        </>
      )}
    </View>
  );
}
