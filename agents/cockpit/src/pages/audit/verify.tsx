import { Alert } from "@patternfly/react-core";
import { Section } from "../../parts/layout";
import { HostLink, HostLinks } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { count, formatTime } from "../../text/format";
import type { Verification } from "./entries";

const FINDING_COLUMNS: Column<Verification["findings"][number]>[] = [
  {
    title: "Meaning",
    value: (one) => (one.tampering ? "tampering" : "harmless"),
    render: ({ tampering }) => (tampering ? <StateLabel state="tampering" tone="bad" /> : <StateLabel state="harmless" tone="off" />),
  },
  { title: "Host", value: (one) => one.host, render: (one) => <HostLink name={one.host} /> },
  { title: "Finding", value: (one) => one.text },
  { title: "Where", value: ({ file, line }) => (line ? `${file}:${line}` : file) },
];

const CHAIN_COLUMNS: Column<Verification["chains"][number]>[] = [
  { title: "Host", value: (one) => one.host, render: (one) => <HostLink name={one.host} /> },
  {
    title: "State",
    value: (one) => (one.intact ? "intact" : "broken"),
    render: ({ intact }) => (intact ? <StateLabel state="intact" tone="good" /> : <StateLabel state="broken" tone="bad" />),
  },
  { title: "Chain", value: (one) => one.chain, render: (one) => <code>{one.chain}</code> },
  { title: "Held here as", value: (one) => (one.copy ? "copy" : "original") },
  { title: "Entries", value: (one) => one.entries },
];

export function Verified({ result, atMs }: { result: Verification; atMs: number }) {
  const { intact, entries, chains, findings, witnesses } = result;
  return (
    <Section title="Verification">
      <div className="wd-stack">
        <Alert isInline role="alert" variant={intact ? "success" : "danger"} component="p" title={intact ? "The trail is intact" : "The trail has been altered"}>
          {count(entries, "entry", "entries")} in {count(chains.length, "chain")} were checked on this host at {formatTime(atMs)}
          {witnesses.length > 0 ? <>, and compared with <HostLinks names={witnesses} />.</> : ". No other host was compared."}
          {!intact && " Keep the files, and compare them with the copies on the other hosts and with the journal."}
        </Alert>
        {findings.length > 0 && (
          <DataTable label="Findings of the verification" columns={FINDING_COLUMNS} rows={findings} rowKey={(one) => String(findings.indexOf(one))}
            sortBy="Meaning" descending perPage={10} empty="" />
        )}
        <details>
          <summary>{count(chains.length, "chain")}</summary>
          <DataTable label="Chains" columns={CHAIN_COLUMNS} rows={chains} rowKey={(one) => `${one.host} ${one.chain}`} perPage={10} empty="This host holds no chain." />
        </details>
      </div>
    </Section>
  );
}
