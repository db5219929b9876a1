import { Alert } from "@patternfly/react-core";
import { TIMEOUT_MS } from "../../link/daemon";
import { usePoll } from "../../link/poll";
import { Page, Section } from "../../parts/layout";
import { HostLink, HostLinks } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { View } from "../../parts/view";
import { href, useRoute } from "../../router";
import { formatTime, NONE } from "../../text/format";
import { useDomain } from "../../views/domain";
import { RecoveryDetail, RecoveryState } from "./detail";
import type { ListedRecovery } from "./types";
import { boundedText } from "./words";

function columns(shown: string | undefined): Column<ListedRecovery>[] {
  return [
    {
      title: "First sign",
      value: (one) => formatTime(one.first_sign),
      render: ({ id, first_sign }) => (id === shown
        ? <strong aria-current>{formatTime(first_sign)} (shown)</strong>
        : <a href={href("recovery", { id })}>{formatTime(first_sign)}</a>),
    },
    { title: "Host", value: (one) => one.host, render: (one) => <HostLink name={one.host} /> },
    { title: "Cause", value: (one) => one.cause },
    { title: "Proof", value: (one) => one.proof },
    {
      title: "Guests",
      value: (one) => one.guests.length,
      render: ({ guests, not_restarted, unprotected = [], finished }) => (not_restarted.length + unprotected.length === 0
        ? (guests.length > 0 || finished ? guests.length : NONE)
        : <StateLabel state={`${not_restarted.length + unprotected.length} of ${guests.length + unprotected.length} not restarted`} tone="warning" />),
    },
    { title: "Longest downtime", value: (one) => boundedText(one.longest_down_ms, one.down_bound), order: (one) => one.longest_down_ms },
    { title: "State", value: (one) => (one.finished ? "finished" : "under way"), render: (one) => <RecoveryState recovery={one} /> },
  ];
}

export function RecoveryPage() {
  const domain = useDomain().data;
  const cue = JSON.stringify(domain?.recovery);
  const list = usePoll({ do: "timeline-list" }, 10_000, TIMEOUT_MS, { cue });
  const id = useRoute().option("id") ?? list.held?.at(-1)?.id;
  const suspects = domain?.hosts.filter(({ state }) => state === "suspect").map(({ name }) => name) ?? [];
  return (
    <Page title="Recovery">
      {suspects.length > 0 && (
        <Alert isInline role="status" variant="warning" component="p" title="Waiting for a proof">
          Silent: <HostLinks names={suspects} />. Guests restart only once their host is proved dead, and the recovery then appears here.
          The host&apos;s page says what is missing.
        </Alert>
      )}
      {id !== undefined && <RecoveryDetail key={id} id={id} cue={cue} />}
      <Section title="All recoveries">
        <View poll={list}>
          {(rows) => (
            <DataTable label="Recoveries" columns={columns(id)} rows={[...rows].reverse()} rowKey={(one) => one.id} perPage={10} csv="recoveries.csv"
              empty={<>No recovery is on record on this host. <a href={href("whatif")}>What if</a> shows what would happen if a host failed.</>} />
          )}
        </View>
      </Section>
    </Page>
  );
}
