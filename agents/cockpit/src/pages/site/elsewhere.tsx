// Another domain, or a host or guest of one: what the state volume shows, and the way to its console.
import { Alert } from "@patternfly/react-core";
import { useMemo, type ComponentType } from "react";
import { useSession } from "../../link/session";
import { StateCounts, Tile } from "../../parts/counts";
import { Facts, Page, Section } from "../../parts/layout";
import { HostLink } from "../../parts/links";
import { Problems } from "../../parts/problems";
import { StateLabel } from "../../parts/state";
import { Empty } from "../../parts/view";
import { Why } from "../../parts/why";
import { href, useRoute } from "../../router";
import { formatNumber } from "../../text/format";
import { conditionOf, entriesOf, type Site, type SiteDomain } from "../../views/site";
import { SiteView } from "../../views/site-poll";
import { ConsoleLink, EntryTable } from "./entries";

type Kind = "domain" | "host" | "guest";

/** Each answer about another domain's guest reads all tables of the cluster. */
const WHY_EVERY_MS = 30_000;

function Known({ site, domain, kind, name }: { site: Site; domain: SiteDomain; kind: Kind; name: string }) {
  const { domains, hosts, guests } = site;
  const entries = useMemo(() => entriesOf({ domains, hosts, guests }).filter((entry) => entry.domain === domain), [domains, hosts, guests, domain]);
  const named = entries.filter((one) => one.kind === kind && one.name === name);
  const entry = named[0];
  const problems = site.problems.filter((problem) =>
    problem.domain === domain.name && (kind === "domain" || problem[kind === "host" ? "hosts" : "guests"].includes(name)));
  if (kind !== "domain" && !entry) return <Empty>The domain {domain.name} has no {kind} called {name}.</Empty>;
  return (
    <>
      <Alert isInline variant="info" component="p" title={`Seen from ${site.self}, which is not in ${domain.name}`}>
        <p>This is what the state volume records. Links, power, health, history and actions are in that domain&apos;s own console.</p>
        <ConsoleLink domain={domain} hash={href(kind, kind === "domain" ? {} : { name })} />
      </Alert>
      {named.length > 1 ? (
        <Section title="Several guests have this name"><EntryTable label="Guests of this name" entries={named} empty="" /></Section>
      ) : entry ? (
        <Section title="Overview">
          <Facts facts={[
            ["State", <StateLabel key="" state={entry.state} />],
            ["Host", entry.host && <HostLink name={entry.host} domain={domain.name} />],
            ["Domain", <a key="" href={href("domain", { name: domain.name })}>{domain.name}</a>],
          ]} />
        </Section>
      ) : (
        <div className="wd-tiles">
          <Tile title="State" figure={<StateLabel state={conditionOf(domain)} />}>{domain.armed ? "armed" : "disarmed"}</Tile>
          <Tile title="Hosts" figure={formatNumber(domain.hosts.total)}><StateCounts counts={domain.hosts} /></Tile>
          <Tile title="Protected guests" figure={formatNumber(domain.guests.total)}><StateCounts counts={domain.guests} none="" /></Tile>
          <Tile title="Decider" figure={domain.decider ?? "none"}>{domain.guardian && `guardian: ${domain.guardian}`}</Tile>
        </div>
      )}
      <Problems problems={problems} own={site.domain} />
      {kind === "guest" && entry && named.length === 1 && <Why about={name} state={`${entry.state} ${entry.host}`} everyMs={WHY_EVERY_MS} />}
      {kind === "domain" && <Section title="Hosts"><EntryTable label="Hosts" entries={entries.filter((one) => one.kind === "host")} empty="None." /></Section>}
      {kind !== "guest" && (
        <Section title="Guests">
          <EntryTable label="Guests" entries={entries.filter((one) => one.kind === "guest" && (kind === "domain" || one.host === name))} empty="No protected guests." />
        </Section>
      )}
    </>
  );
}

/** The page that the address names: `Own` if that is in this host's domain. */
export function HereOrElsewhere({ kind, Own }: { kind: Kind; Own: ComponentType<{ name: string }> }) {
  const route = useRoute();
  const own = useSession().identity?.domain ?? "";
  const name = route.option("name") ?? (kind === "domain" ? own : "");
  const domainName = kind === "domain" ? name : (route.option("domain") ?? own);
  if (domainName === own) return <Own name={name} />;
  return (
    <Page title={`${{ domain: "Domain", host: "Host", guest: "Guest" }[kind]} ${name}`}>
      <SiteView>
        {(site) => {
          const domain = site.domains.find((one) => one.name === domainName);
          if (domain) return <Known site={site} domain={domain} kind={kind} name={name} />;
          return site.state !== "unreadable" && <Empty>No domain is called {domainName}.</Empty>;
        }}
      </SiteView>
    </Page>
  );
}
