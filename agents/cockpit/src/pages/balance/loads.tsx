// Each host's load as bars, before and after a plan.
import { HostLink } from "../../parts/links";
import { DataTable, type Column } from "../../parts/table";
import { scaleEnd, type Load, type Plan, type PlannedHost } from "./plan";
import "./loads.css";

function LoadBar({ when, percent, end }: { when: "now" | "after"; percent: number; end: number }) {
  const share = (value: number) => `${(100 * Math.min(value, end)) / end}%`;
  return (
    <div className={`wd-load wd-load-${when}`}>
      <span className="wd-quiet">{when} </span>
      <span className="wd-load-percent">{percent} %</span>
      <span className="wd-load-track" aria-hidden>
        <span className="wd-load-capacity" style={{ width: share(100) }} />
        <span className={percent > 100 ? "wd-load-bar wd-bad" : "wd-load-bar wd-busy"} style={{ width: share(percent) }} />
        <span className="wd-load-limit" style={{ left: share(100) }} />
      </span>
    </div>
  );
}

export function Loads({ plan }: { plan: Plan }) {
  const hosts = plan.hosts.filter(({ before }) => before !== null);
  const changes = plan.moves.length > 0;
  const touched = new Set(plan.moves.flatMap(({ from, to }) => [from, to]));
  hosts.sort((a, b) => Number(touched.has(b.name)) - Number(touched.has(a.name)) || (b.before?.cpu_percent ?? 0) - (a.before?.cpu_percent ?? 0));

  const loadColumn = (title: string, key: keyof Load): Column<PlannedHost> => {
    const end = scaleEnd(hosts.flatMap(({ before, after }) => [before?.[key] ?? 0, after?.[key] ?? 0]));
    return {
      title,
      order: ({ before }) => before?.[key],
      render: ({ before, after }) => (
        <>
          {before && <LoadBar when="now" percent={before[key]} end={end} />}
          {after && changes && <LoadBar when="after" percent={after[key]} end={end} />}
        </>
      ),
    };
  };
  const columns: Column<PlannedHost>[] = [
    { title: "Host", value: ({ name }) => name, render: ({ name }) => <HostLink name={name} /> },
    loadColumn("CPU demand", "cpu_percent"),
    loadColumn("Memory", "memory_percent"),
  ];
  return (
    <div className="wd-loads">
      <DataTable label="Load of the hosts" columns={columns} rows={hosts} rowKey={({ name }) => name} perPage={10} empty="No host has fresh figures." />
      {hosts.length > 0 && <p className="wd-quiet">The line marks 100 %. Demand is what guests use plus what they wait for, so it can exceed that.</p>}
    </div>
  );
}
