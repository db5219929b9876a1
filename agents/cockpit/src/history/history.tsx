// The section "History" of a host's or a guest's page.
import { Alert, ExpandableSection, FormSelect, FormSelectOption, ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { hostNow, type Arguments } from "../link/daemon";
import { usePoll } from "../link/poll";
import { Section, Words } from "../parts/layout";
import { DataTable, type Column } from "../parts/table";
import { Empty, View } from "../parts/view";
import { count, formatTime } from "../text/format";
import { compare } from "../text/rows";
import type { Point } from "../views/rows";
import { Chart } from "./chart";
import { curveOf, formatValue, summaryOf, type Points } from "./curve";
import "./history.css";

const HOUR_MS = 3_600_000;
const RANGES = [["15 minutes", HOUR_MS / 4], ["1 hour", HOUR_MS], ["1 day", 24 * HOUR_MS], ["7 days", 168 * HOUR_MS], ["30 days", 720 * HOUR_MS], ["1 year", 8760 * HOUR_MS]] as const;
const EVERY_MS = 30_000;
// wardomd gives other hosts 7 s.
const TIMEOUT_MS = 12_000;
const POINTS = 300;

function useHistory(about: string, rangeMs: number, fields: Arguments<"history">) {
  // This period tells the polls of two ranges apart. Each request shifts it to end now.
  return usePoll({ do: "history", about, since_ms: 0, until_ms: rangeMs, ...fields }, EVERY_MS, TIMEOUT_MS, {
    fields: () => ({ since_ms: hostNow() - rangeMs, until_ms: hostNow() }),
  });
}

function Readings({ title, series, points, unit }: { title: string; series: string; points: Point[]; unit: string }) {
  const [open, setOpen] = useState(false);
  const figure = (name: string, index: 1 | 2 | 3): Column<Point> =>
    ({ title: unit ? `${name} (${unit})` : name, value: (point) => point[index] });
  const columns = [{ title: "Time", value: (point: Point) => formatTime(point[0] * 1000) }, figure("Minimum", 1), figure("Mean", 2), figure("Maximum", 3)];
  return (
    <ExpandableSection toggleText="As a table" toggleAriaLabel={`${title} as a table`} isExpanded={open} onToggle={(_event, expanded) => setOpen(expanded)}>
      {open && (
        <DataTable label={`Readings of ${title}`} columns={columns} rows={points} rowKey={(point) => String(point[0])} sortBy="Time" descending
          perPage={10} withoutFilter csv={`${series.replace(/\W/g, "-")}.csv`} empty="" />
      )}
    </ExpandableSection>
  );
}

function Drawn({ title, series, answer, rangeMs }: { title: string; series: string; answer: Points; rangeMs: number }) {
  const { curve, untilMs } = useMemo(() => ({ curve: curveOf(answer), untilMs: hostNow() }), [answer]);
  const [points, unit] = [answer.points ?? [], answer.unit ?? ""];
  const summary = summaryOf(points);
  if (!summary) return <Empty>No readings in this period.</Empty>;
  const figures = `minimum ${formatValue(summary.min, unit)}, mean ${formatValue(summary.mean, unit)}, maximum ${formatValue(summary.max, unit)}`
    + (curve.gaps > 0 ? `; ${count(curve.gaps, "gap")} without readings` : "");
  return (
    <div>
      <p className="wd-quiet" aria-hidden>{figures}</p>
      <Chart description={`${title}: ${figures}`} curve={curve} unit={unit} sinceMs={untilMs - rangeMs} untilMs={untilMs} />
      <Readings title={title} series={series} points={points} unit={unit} />
    </div>
  );
}

function Series({ about, series, title, rangeMs }: { about: string; series: string; title: string; rangeMs: number }) {
  const poll = useHistory(about, rangeMs, { show: "points", series, points: POINTS });
  return (
    <div className="wd-series">
      <h3>{title}</h3>
      <View poll={poll}>{(answer) => <Drawn title={title} series={series} answer={answer} rangeMs={rangeMs} />}</View>
    </div>
  );
}

/** `usual`: the series that are always drawn, with their titles. Any other can be chosen. */
export function History({ about, usual }: { about: string; usual: [series: string, title: string][] }) {
  const [rangeMs, setRangeMs] = useState<number>(HOUR_MS);
  const [extra, setExtra] = useState("");
  const listing = useHistory(about, rangeMs, { show: "series" });
  const ranges = (
    <ToggleGroup isCompact aria-label="Period" className="wd-periods">
      {RANGES.map(([text, ms]) => <ToggleGroupItem key={text} text={text} isSelected={ms === rangeMs} onChange={() => setRangeMs(ms)} />)}
    </ToggleGroup>
  );
  return (
    <Section title="History" actions={ranges}>
      <View poll={listing}>
        {({ series, silent, troubles, more }) => {
          const names = Array.isArray(series) ? series.map(({ name }) => name).sort(compare) : [];
          const others = names.filter((name) => !usual.some(([one]) => one === name));
          const drawn = usual.filter(([name]) => names.includes(name));
          const lacks = [...(silent ?? []).map(({ host, why }) => `${host}: ${why}`), ...(troubles ?? [])];
          return (
            <>
              {lacks.length > 0 && (
                <Alert isInline isPlain variant="info" component="p" title={names.length > 0 ? "Some history is missing" : "No history is available"}>
                  {lacks.slice(0, 3).map((text) => <p key={text}><Words text={text} /></p>)}
                  {lacks.length > 3 && <p>and {lacks.length - 3} more</p>}
                </Alert>
              )}
              {names.length === 0 && lacks.length === 0 && <Empty>No readings in this period.</Empty>}
              {drawn.length > 0 && (
                <div className="wd-columns wd-charts">
                  {drawn.map(([name, title]) => <Series key={name} about={about} series={name} title={title} rangeMs={rangeMs} />)}
                </div>
              )}
              {others.length > 0 && (
                <FormSelect className="wd-filter" aria-label="Another series" value={extra} onChange={(_event, name) => setExtra(name)}>
                  <FormSelectOption value="" label="Another series…" />
                  {others.map((name) => <FormSelectOption key={name} value={name} label={name} />)}
                </FormSelect>
              )}
              {more && <p className="wd-quiet"><Words text="It has more series than are listed here; see `wardomctl history`." /></p>}
              {others.includes(extra) && <Series about={about} series={extra} title={extra} rangeMs={rangeMs} />}
            </>
          );
        }}
      </View>
    </Section>
  );
}
