// The entries that match one set of filters, a page at a time.
import { Alert, Button } from "@patternfly/react-core";
import { useState } from "react";
import { usePoll } from "../../link/poll";
import { GuestLink, HostLink, HostLinks } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { Loading, View } from "../../parts/view";
import { formatTime, NONE } from "../../text/format";
import { useDomain, type Domain } from "../../views/domain";
import { argumentsOf, FILTERS, type Entry, type Filters } from "./entries";
import { FilterForm } from "./filters";

const PER_PAGE = 50;
export const READ_TIMEOUT_MS = 20_000;

const names = (all: { name: string }[] = []) => new Set(all.map(({ name }) => name));

/** A subject is linked if the domain has such a host or guest now. */
export function entryColumns(domain: Domain | undefined): Column<Entry>[] {
  const [hosts, guests] = [names(domain?.hosts), names(domain?.guests)];
  const subject = ({ subject: name, action }: Entry) => {
    if (hosts.has(name) && !(guests.has(name) && /^(guest|migration)/.test(action))) return <HostLink name={name} />;
    return guests.has(name) ? <GuestLink name={name} /> : <bdi>{name || NONE}</bdi>;
  };
  return [
    { title: "Time", render: (one) => <time className="wd-nowrap" dateTime={one.time} title={one.time}>{formatTime(one.unix_ms)}</time> },
    { title: "Host", render: (one) => <HostLink name={one.host} /> },
    { title: "User", render: (one) => <><bdi>{one.user}</bdi>{one.role && one.role !== one.user && <span className="wd-quiet"> ({one.role})</span>}</> },
    { title: "Action", render: (one) => <><span className="wd-nowrap">{one.action}</span>{one.count > 1 && <span className="wd-quiet"> {one.count} times</span>}</> },
    { title: "Subject", render: subject },
    {
      title: "Result",
      render: ({ result, authentic }) => (
        <>
          <StateLabel state={result} tone={result === "requested" ? "info" : undefined} />
          {!authentic && <div><StateLabel state="entry was altered" tone="bad" /></div>}
        </>
      ),
    },
    { title: "Detail", render: ({ detail, error }) => <div className="wd-audit-detail">{detail}{error && <div>{error}</div>}</div> },
  ];
}

export function Trail({ filters, onApply }: { filters: Filters; onApply: (filters: Filters) => void }) {
  const asked = JSON.stringify(filters);
  const [paging, setPaging] = useState({ asked, cursors: [] as string[], skipTo: undefined as string | undefined });
  if (paging.asked !== asked) setPaging({ asked, cursors: [], skipTo: undefined });
  const { cursors, skipTo } = paging.asked === asked ? paging : { cursors: [], skipTo: undefined };
  const cursor = skipTo ?? cursors.at(-1);
  const poll = usePoll({ do: "audit", ...argumentsOf(filters), limit: PER_PAGE, cursor }, cursor ? 0 : 5000, READ_TIMEOUT_MS);
  const { next, behind = [] } = poll.data ?? {};

  // One request scans a bounded part of the trail, which may hold no match.
  const searchOn = poll.data?.entries.length === 0 ? next : undefined;
  if (searchOn && searchOn !== skipTo) setPaging({ asked, cursors, skipTo: searchOn });

  const domain = useDomain().data;
  const hosts = names(domain?.hosts);
  const turnTo = (pages: string[]) => setPaging({ asked, cursors: pages, skipTo: undefined });
  return (
    <div className="wd-stack">
      <FilterForm filters={filters} hosts={[...new Set([...hosts, ...(poll.held?.hosts ?? [])])]} onApply={onApply} />
      {behind.length > 0 && (
        <Alert isInline variant="warning" component="p" title="Entries are missing here">
          This host has not yet copied all entries of <HostLinks names={behind} />. Wait, or open the console there.
        </Alert>
      )}
      <nav className="wd-row wd-end" aria-label="Pages of the trail">
        <span className="wd-quiet" role="status">Page {cursors.length + 1}, newest first</span>
        <Button variant="secondary" size="sm" isAriaDisabled={cursors.length === 0} onClick={() => turnTo(cursors.slice(0, -1))}>Newer</Button>
        <Button variant="secondary" size="sm" isAriaDisabled={!next} onClick={() => next && turnTo([...cursors, next])}>Older</Button>
      </nav>
      <View poll={poll}>
        {({ entries }) => searchOn ? <Loading /> : (
          <DataTable label="Audit trail" columns={entryColumns(domain)} rows={entries} perPage={PER_PAGE} withoutFilter
            rowKey={(one) => String(entries.indexOf(one))}
            empty={cursors.length > 0 ? "There is no older entry."
              : FILTERS.some((key) => filters[key]) ? "No entry matches the filters. User and guest or host must match exactly."
              : "Nothing is recorded yet. Every change and every refusal will appear here."} />
        )}
      </View>
    </div>
  );
}
