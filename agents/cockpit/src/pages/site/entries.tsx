// Hosts and guests of any domain, as the state volume shows them.
import ExternalLinkIcon from "@patternfly/react-icons/dist/esm/icons/external-link-alt-icon";
import { consoleUrl } from "../../link/hosts";
import { useSession } from "../../link/session";
import { GuestLink, HostLink } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { href } from "../../router";
import { gravity } from "../../text/tones";
import type { Entry, SiteDomain } from "../../views/site";

/** Opens `hash` in the console of a living host of the domain. */
export function ConsoleLink({ domain, hash }: { domain: SiteDomain; hash: string }) {
  const self = useSession().identity?.host;
  if (!domain.console) return <span className="wd-quiet">no host of {domain.name} is alive</span>;
  const { host: name, address } = domain.console;
  return <a href={consoleUrl({ name, address }, self, hash)} target="_blank" rel="noreferrer">Console on {name} <ExternalLinkIcon /></a>;
}

const foreign = ({ domain }: Entry) => (domain?.own ? undefined : domain?.name);

const NAME: Column<Entry> = {
  title: "Name",
  value: (row) => row.name,
  render: (row) => (row.kind === "host" ? <HostLink name={row.name} domain={foreign(row)} /> : <GuestLink name={row.name} domain={foreign(row)} />),
};
const KIND: Column<Entry> = { title: "Kind", value: (row) => row.kind };
const STATE: Column<Entry> = { title: "State", value: (row) => row.state, order: (row) => gravity(row.state), render: (row) => <StateLabel state={row.state} /> };
const HOST: Column<Entry> = { title: "Host", value: (row) => row.host, render: (row) => <HostLink name={row.host} domain={foreign(row)} /> };
const DOMAIN: Column<Entry> = {
  title: "Domain",
  value: (row) => row.domain?.name,
  render: (row) => <a href={href("domain", { name: foreign(row) })}>{row.domain?.name}</a>,
};

export function EntryTable({ label, entries, empty, isSearch }: { label: string; entries: Entry[]; empty: string; isSearch?: boolean }) {
  const columns = isSearch ? [NAME, KIND, STATE, HOST, DOMAIN] : [NAME, STATE, ...(entries[0]?.kind === "guest" ? [HOST] : [])];
  return <DataTable label={label} columns={columns} rows={entries} rowKey={(row) => row.key} sortBy={isSearch ? undefined : "State"} withoutFilter={isSearch} empty={empty} />;
}
