import { Label } from "@patternfly/react-core";
import { Meter } from "../../parts/counts";
import { GuestLink, HostLink } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { href } from "../../router";
import { NONE } from "../../text/format";
import { gravity, toneOf } from "../../text/tones";
import type { Domain, Host } from "../../views/domain";

const MAX_GUEST_LINKS = 4;
const ONLY_ADVISED: Record<string, string> = { quarantined: "would be quarantined", evacuating: "would be evacuated" };

export function Health({ host }: { host: Pick<Host, "health" | "health_in_force"> }) {
  const advice = host.health_in_force ? undefined : ONLY_ADVISED[host.health];
  return <StateLabel state={advice ?? host.health} tone={toneOf(host.health)} />;
}

function GuestsOf({ host, domain }: { host: Host; domain: Domain }) {
  const guests = domain.guests.filter(({ owner }) => owner === host.name);
  if (guests.length === 0) return NONE;
  if (guests.length > MAX_GUEST_LINKS) return <a href={href("host", { name: host.name })}>{guests.length} guests</a>;
  return <span className="wd-inline">{guests.map(({ name, uuid }) => <GuestLink key={uuid} name={name} uuid={uuid} />)}</span>;
}

function stateColumn(title: string, word: (host: Host) => string | null): Column<Host> {
  return { title, value: word, order: (host) => gravity(word(host)), render: (host) => <StateLabel state={word(host)} /> };
}

function loadColumn(title: string, key: "cpu_percent" | "memory_percent"): Column<Host> {
  return { title, value: (host) => host.load?.[key], render: ({ load }) => (load ? <Meter percent={load[key]} /> : NONE) };
}

export function HostTable({ domain }: { domain: Domain }) {
  const columns: Column<Host>[] = [
    {
      title: "Host",
      value: (host) => host.name,
      render: ({ name }) => <span className="wd-nowrap"><HostLink name={name} /> {name === domain.decider && <Label isCompact>decider</Label>}</span>,
    },
    stateColumn("State", (host) => host.state),
    stateColumn("Mgmt link", (host) => host.links.mgmt),
    stateColumn("Storage link", (host) => host.links.storage),
    stateColumn("Disk beat", (host) => host.disk),
    stateColumn("Power", (host) => host.power),
    { ...stateColumn("Health", (host) => host.health), render: (host) => <Health host={host} /> },
    loadColumn("CPU", "cpu_percent"),
    loadColumn("Memory", "memory_percent"),
    { title: "Guests", value: (host) => host.guests, render: (host) => <GuestsOf host={host} domain={domain} /> },
  ];
  // Where they need pages, a host in trouble must not be on the last one.
  return <DataTable label="Hosts" columns={columns} rows={domain.hosts} rowKey={(host) => host.name} sortBy={domain.hosts.length > 20 ? "State" : "Host"} empty="None." />;
}
