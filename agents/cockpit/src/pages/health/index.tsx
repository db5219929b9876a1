import { Alert } from "@patternfly/react-core";
import { usePoll } from "../../link/poll";
import { Page, Section, Words } from "../../parts/layout";
import { HostLink, HostLinks } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { View } from "../../parts/view";
import { href, useRoute } from "../../router";
import { count } from "../../text/format";
import { gravityOf, needsAttention, worstFirst, type Health, type HostHealth } from "./health";
import { HealthState, HostFindings, Sources } from "./host";

/** The other hosts' findings are a click away. */
const MOST_SHOWN_HOSTS = 8;

const findingCount = (host: HostHealth) => host.findings.length + host.findings_omitted;

const HOST_COLUMNS: Column<HostHealth>[] = [
  { title: "Host", value: (host) => host.name, render: (host) => <HostLink name={host.name} /> },
  { title: "Health", value: (host) => host.state, order: (host) => -gravityOf(host.state), render: (host) => <HealthState host={host} /> },
  { title: "Findings", value: findingCount },
  {
    title: "Collector",
    value: (host) => host.collector ?? "no report",
    render: ({ collector }) => <StateLabel state={collector ?? "no report"} tone={collector === "absent" ? "off" : undefined} />,
  },
  { title: "Details", isActions: true, render: ({ name }) => <a href={href("health", { name })} aria-label={`Details of ${name}`}>Details</a> },
];

function modeText({ mode, armed }: Health): string {
  if (mode === "off") return "Mode off: nothing is collected on this host. Set `mode` of `[health]` in wardom.toml to `\"advise\"` or `\"act\"`.";
  if (mode !== "act") return "Mode advise: Wardom says what it would do, and migrates nothing.";
  return armed ? "Mode act: Wardom quarantines and evacuates hosts that are ill." : "Mode act, but the domain is disarmed: nothing is done until it is armed.";
}

function Collectors({ hosts }: { hosts: HostHealth[] }) {
  const where = (collector: HostHealth["collector"]) => hosts.filter((host) => host.collector === collector).map(({ name }) => name);
  const [absent, silent] = [where("absent"), where("silent")];
  return (
    <>
      {absent.length > 0 && (
        <Alert isInline variant="info" component="p" title={`No collector runs on ${count(absent.length, "host")}`}>
          Nothing warns of failing hardware on <HostLinks names={absent} />. Run <code>systemctl enable --now wardom-health</code> there, and check
          that <code>mode</code> of <code>[health]</code> in wardom.toml is not <code>&quot;off&quot;</code>.
        </Alert>
      )}
      {silent.length > 0 && (
        <Alert isInline variant="warning" component="p" title={`The collector has stopped reporting on ${count(silent.length, "host")}`}>
          See <code>systemctl status wardom-health</code> on <HostLinks names={silent} />.
        </Alert>
      )}
    </>
  );
}

function Report({ health, single }: { health: Health; single: boolean }) {
  const hosts = worstFirst(health.hosts);
  const ill = hosts.filter(needsAttention);
  const watched = hosts.filter(({ collector }) => collector === "running").length;
  return (
    <>
      <p><Words text={modeText(health)} /></p>
      {health.shared.map(({ component, hosts: names, what }) => (
        <Alert key={what} isInline variant="warning" component="p" title={`Several hosts share a finding: ${component}`}>
          <Words text={what} />. Check what <HostLinks names={names} /> have in common.
        </Alert>
      ))}
      <Collectors hosts={hosts} />
      {ill.length === 0 && watched > 0 && (
        <Alert isInline role="status" variant="success" component="p"
          title={single ? "No finding" : `No finding on the ${count(watched, "host")} whose collector runs`} />
      )}
      {ill.slice(0, MOST_SHOWN_HOSTS).map((host) => <HostFindings key={host.name} host={host} />)}
      {ill.length > MOST_SHOWN_HOSTS && <p>The table has {count(ill.length - MOST_SHOWN_HOSTS, "more host")} with findings.</p>}
      {single ? hosts.map((host) => <Sources key={host.name} host={host} />) : (
        <Section title="Hosts">
          <DataTable label="Health of the hosts" columns={HOST_COLUMNS} rows={hosts} rowKey={({ name }) => name} csv="health.csv" empty="No host is known yet." />
        </Section>
      )}
    </>
  );
}

export function HealthPage() {
  const host = useRoute().option("name") || undefined;
  const health = usePoll({ do: "health", host }, 2000);
  return (
    <Page title={host ? `Health of ${host}` : "Health"} actions={host && <a href={href("health")}>All hosts</a>}>
      <View poll={health}>{(result) => <Report health={result} single={host !== undefined} />}</View>
    </Page>
  );
}
