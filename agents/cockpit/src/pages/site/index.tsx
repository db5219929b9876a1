import { SearchInput } from "@patternfly/react-core";
import { useDeferredValue, useMemo, useState } from "react";
import { StateCounts, Tile } from "../../parts/counts";
import { Page, Section } from "../../parts/layout";
import { Operations } from "../../parts/operations";
import { Problems } from "../../parts/problems";
import { ReserveTile } from "../../parts/reserve";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { go, href, useRoute } from "../../router";
import { count, formatNumber } from "../../text/format";
import { gravity } from "../../text/tones";
import { useDomain, type Domain } from "../../views/domain";
import { conditionOf, entriesOf, search, sum, tally, type Site, type SiteDomain } from "../../views/site";
import { SiteView } from "../../views/site-poll";
import { ConsoleLink, EntryTable } from "./entries";

function Found({ site: { domains, hosts, guests }, text }: { site: Site; text: string }) {
  const entries = useMemo(() => entriesOf({ domains, hosts, guests }), [domains, hosts, guests]);
  const found = useMemo(() => search(entries, text), [entries, text]);
  return (
    <Section title="Search results">
      <p role="status" className="wd-quiet">{count(found.length, "match", "matches")}</p>
      <EntryTable key={text} label="Search results" entries={found} isSearch empty="No host or protected guest has such a name or state." />
    </Section>
  );
}

function Summary({ site: { domains, problems }, own }: { site: Site; own: Domain | undefined }) {
  const hosts = sum(domains.map((domain) => domain.hosts));
  const guests = sum(domains.map((domain) => domain.guests));
  const severities = sum([...domains.map((domain) => domain.problems), ...problems.filter(({ domain }) => domain === null).map(({ severity }) => ({ [severity]: 1 }))]);
  const settled = !hosts.checking;
  return (
    <div className="wd-tiles">
      <Tile title="Problems" figure={formatNumber((severities.critical ?? 0) + (severities.warning ?? 0))}>
        <span className="wd-inline" role="status">
          {!severities.critical && !severities.warning && <StateLabel state={settled ? "nothing is wrong" : "checking"} tone={settled ? "good" : "busy"} />}
          <StateCounts counts={severities} none="" nouns={["warning", "note"]} />
        </span>
      </Tile>
      <Tile title="Domains" figure={formatNumber(domains.length)}><StateCounts counts={tally(domains.map(conditionOf))} /></Tile>
      <Tile title="Hosts" figure={formatNumber(hosts.total ?? 0)}><StateCounts counts={hosts} /></Tile>
      <Tile title="Protected guests" figure={formatNumber(guests.total ?? 0)}><StateCounts counts={guests} none="" /></Tile>
      {own && <ReserveTile domain={own} />}
    </div>
  );
}

const DOMAINS: Column<SiteDomain>[] = [
  { title: "Domain", value: (row) => row.name, render: (row) => <a href={href("domain", row.own ? {} : { name: row.name })}>{row.name}</a> },
  { title: "State", value: conditionOf, order: (row) => gravity(conditionOf(row)), render: (row) => <StateLabel state={conditionOf(row)} /> },
  { title: "Hosts", value: (row) => row.hosts.total, render: (row) => <StateCounts counts={row.hosts} /> },
  { title: "Guests", value: (row) => row.guests.total, render: (row) => <StateCounts counts={row.guests} /> },
  { title: "Decider", value: (row) => row.decider ?? "none" },
  { title: "Console", render: (row) => (row.own ? <span className="wd-quiet">this one</span> : <ConsoleLink domain={row} hash={href("domain")} />) },
];

function Overview({ site }: { site: Site }) {
  const known = site.domains.length > 0;
  const own = useDomain().data;
  return (
    <>
      {own && <Operations domain={own} />}
      {known && <Summary site={site} own={own} />}
      <Problems problems={site.problems.filter(({ operation }) => !operation)} own={site.domain} live={own} withDomains={site.domains.length > 1} omitted={site.problems_omitted} />
      {known ? (
        <Section title="Domains">
          <DataTable label="Domains" columns={DOMAINS} rows={site.domains} rowKey={(row) => row.name} sortBy="State" empty="" />
        </Section>
      ) : <p><a href={href("domain")}>The domain {site.domain}</a> shows what {site.self} still sees.</p>}
    </>
  );
}

export function SitePage() {
  const asked = useRoute().option("find") ?? "";
  const [typed, setTyped] = useState({ text: asked, asked });
  // The field keeps its own text, since the address follows late; Back and links change it too.
  if (typed.asked !== asked) setTyped({ asked, text: document.activeElement?.id === "wd-find" ? typed.text : asked });
  const text = useDeferredValue(typed.text).trim();
  const find = (words: string) => {
    setTyped({ asked, text: words });
    go("site", { find: words || undefined }, true);
  };
  return (
    <Page title="Site" actions={
      <SearchInput className="wd-filter" searchInputId="wd-find" aria-label="Find a host or guest" placeholder="Find a host or guest" value={typed.text}
        onChange={(_event, words) => find(words)} onClear={() => find("")} />
    }>
      <SiteView>{(site) => (text && site.domains.length > 0 ? <Found site={site} text={text} /> : <Overview site={site} />)}</SiteView>
    </Page>
  );
}
