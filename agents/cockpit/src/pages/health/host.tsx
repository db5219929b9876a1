// One host's health: its findings, and what Wardom does about them.
import { ClearHealth } from "../../actions/host";
import { ActionButton } from "../../parts/action";
import { Facts, Section, Words } from "../../parts/layout";
import { GuestLink, HostLink } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { href } from "../../router";
import { count, formatDuration, formatNumber, formatTime, NONE } from "../../text/format";
import { Health } from "../domain/hosts";
import { gravityOf, remedyFor, type Finding, type HostHealth, type Source } from "./health";

const FINDING_COLUMNS: Column<Finding>[] = [
  { title: "Calls for", value: (one) => one.calls_for, order: (one) => -gravityOf(one.calls_for), render: (one) => <StateLabel state={one.calls_for} /> },
  { title: "Component", value: (one) => `${one.component} ${one.part}`, render: (one) => <>{one.component}<div className="wd-quiet"><bdi>{one.part}</bdi></div></> },
  {
    title: "Finding",
    value: (one) => one.what,
    render: (one) => <>{one.what}{one.since_ms !== null && <div className="wd-quiet">since {formatTime(one.since_ms)}</div>}</>,
  },
  { title: "Risk", value: ({ risk }) => (risk === null ? NONE : `${formatNumber(100 * risk)} %`), order: (one) => one.risk },
  { title: "Within", value: ({ within_s }) => formatDuration(within_s && within_s * 1000), order: (one) => one.within_s },
  { title: "Remedy", value: remedyFor },
];

/** Only trends and the disk model give a risk or a horizon. */
function findingColumns(findings: Finding[]): Column<Finding>[] {
  return FINDING_COLUMNS.filter(({ order }) => !order || findings.some((one) => order(one) !== null));
}

const PLAN_COLUMNS: Column<HostHealth["plan"][number]>[] = [
  { title: "Guest", value: (one) => one.guest, render: (one) => <GuestLink name={one.guest} /> },
  { title: "Would migrate to", value: (one) => one.to, render: ({ to }) => (to === null ? <StateLabel state="no host has room" tone="bad" /> : <HostLink name={to} />) },
];

const SOURCE_COLUMNS: Column<Source>[] = [
  { title: "Source", value: (one) => one.name },
  { title: "State", value: (one) => one.state, render: ({ state }) => <StateLabel state={state} tone={state === "absent" ? "off" : undefined} /> },
  { title: "Parts", value: (one) => one.parts },
  { title: "Failed readings", value: (one) => one.failures },
  { title: "Remark", value: (one) => one.why },
];

export function HealthState({ host }: { host: HostHealth }) {
  return <span><Health host={{ health: host.state, health_in_force: host.in_force }} /></span>;
}

function Consequence({ host }: { host: HostHealth }) {
  if (host.state === "evacuating" && host.in_force) return <>Wardom migrates its guests away. See <a href={href("migrations")}>Migrations</a>.</>;
  if (host.reported === "evacuating") return <>Wardom is not emptying it. To do that yourself, start a maintenance of <HostLink name={host.name} />.</>;
  if (host.state !== "quarantined") return "Nothing is done; the host is worth a look.";
  if (!host.in_force) return "Nothing is done. If Wardom acted, this host would get guests last.";
  return `It keeps its guests, and gets others only if no other host can take them.${host.sheds ? " Its busiest guest migrates away." : ""}`;
}

export function HostFindings({ host }: { host: HostHealth }) {
  const { name, findings, findings_omitted, plan } = host;
  const actions = (
    <div className="wd-row">
      <HealthState host={host} />
      <a href={href("host", { name })} aria-label={`Open host ${name}`}>Open host</a>
      <ActionButton label="Clear" name={`Clear ${name}`} command="host-clear" small dialog={<ClearHealth name={name} />} />
    </div>
  );
  return (
    <Section title={`Findings of ${name}`} actions={actions}>
      <div className="wd-stack">
        <Facts facts={[
          ["Reason", (findings.length === 0 || host.probation) && host.why && <Words text={host.why} />],
          ["Consequence", <Consequence host={host} />],
          ["Brake", host.brake && <><Words text={host.brake} />{host.reported !== host.state && ` (its findings call for ${host.reported})`}</>],
          ["Ends", host.latched ? "only when the host is cleared" : host.probation && "with its probation, or when the host is cleared"],
        ]} />
        {findings.length > 0 && (
          <DataTable label={`Findings of ${name}`} columns={findingColumns(findings)} rows={findings} rowKey={(one) => String(findings.indexOf(one))} empty="" />
        )}
        {findings_omitted > 0 && <a href={href("health", { name })}>{count(findings_omitted, "more finding")}</a>}
        {plan.length > 0 && (
          <details>
            <summary>Where its {count(plan.length, "guest")} would go</summary>
            <DataTable label={`Evacuation of ${name}`} columns={PLAN_COLUMNS} rows={plan} rowKey={(one) => String(plan.indexOf(one))} perPage={10} empty="" />
          </details>
        )}
      </div>
    </Section>
  );
}

export function Sources({ host }: { host: HostHealth }) {
  return (
    <Section title="Sources">
      <DataTable label="Sources" columns={SOURCE_COLUMNS} rows={host.sources ?? []} rowKey={(one) => one.name}
        empty={host.sources ? "No source is read." : `${host.name} does not answer, so its sources are not known.`} />
    </Section>
  );
}
