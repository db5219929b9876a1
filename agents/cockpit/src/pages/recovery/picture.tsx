// A recovery as lanes on a time axis. The steps are one tab stop; the arrow keys move between them.
import { Button } from "@patternfly/react-core";
import AngleDownIcon from "@patternfly/react-icons/dist/esm/icons/angle-down-icon";
import AngleRightIcon from "@patternfly/react-icons/dist/esm/icons/angle-right-icon";
import { useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { Words } from "../../parts/layout";
import { GuestLink, HostLink } from "../../parts/links";
import { count, formatDuration } from "../../text/format";
import { spread, timeAxis, type Axis } from "./axis";
import { lanesOf, neighbour, type BarKind, type Lane, type Mark, type MarkKind, type Target } from "./lanes";
import type { Step, Timeline } from "./types";
import { downtimeText, offsetText } from "./words";
import "./picture.css";

/** With more guests, the hosts' lanes begin folded. Those without a host are counted by themselves. */
const MOST_UNFOLDED_GUESTS = 16;
/** In percent of the axis: a mark's width in the narrowest picture, and that of a bar's label. */
const MARK_DISTANCE = 2.2;
const LABEL_WIDTH = 12;

const BARS: Record<BarKind, string> = { silent: "silent", dead: "proved dead", down: "down", starting: "starting" };
const MARKS: Record<MarkKind, string> = { step: "step", proof: "proof", trouble: "trouble", running: "runs again" };

const extent = (left: number, width: number) => ({ left: `${left}%`, width: `${width}%` });

interface Row {
  key: string;
  kind: "host" | "guest";
  /** For screen readers. */
  name: string;
  head: ReactNode;
  lane: Lane;
  result: string;
}

// A step's index shifts when another host's earlier step arrives.
const identityOf = ({ t_ms, on, what, text }: Step) => `${t_ms} ${on} ${what} ${text}`;

interface TrackFacts {
  lane: Lane;
  axis: Axis;
  chosen: Mark | undefined;
  onChoose: (mark: Mark) => void;
  onKeyDown: (event: KeyboardEvent) => void;
}

function Track({ lane, axis, chosen, onChoose, onKeyDown }: TrackFacts) {
  const lefts = spread(lane.marks.map(({ step }) => axis.position(step.t_ms)), MARK_DISTANCE);
  return (
    <div className="wd-track">
      {lane.bars.map(({ kind, from, to }, index) => {
        const left = axis.position(from);
        const width = Math.max(axis.position(to) - left, 0);
        const inside = lefts.filter((one) => one > left && one < left + width);
        const edges = [left, ...inside, left + width];
        const room = edges.slice(1).map((edge, at) => ({ from: edges[at] ?? edge, to: edge })).find((gap) => gap.to - gap.from >= LABEL_WIDTH);
        return (
          <span key={index} aria-hidden>
            <span className={`wd-bar wd-bar-${kind}`} style={extent(left, width)} />
            {room && <span className="wd-bar-label" style={extent(room.from, room.to - room.from)}><span>{BARS[kind]}</span></span>}
          </span>
        );
      })}
      {lane.marks.map((mark, index) => {
        const name = `${offsetText(mark.step.t_ms)}, ${mark.step.what}: ${mark.step.text}`;
        return (
          <button key={mark.index} type="button" className={`wd-mark wd-mark-${mark.kind}`} style={{ left: `${lefts[index]}%` }}
            aria-label={name} title={name} aria-current={mark === chosen} tabIndex={mark === chosen ? 0 : -1}
            onFocus={() => onChoose(mark)} onClick={() => onChoose(mark)} onKeyDown={onKeyDown} />
        );
      })}
    </div>
  );
}

function Scale({ axis }: { axis: Axis }) {
  return (
    <div className="wd-lane wd-scale" aria-hidden>
      <div />
      <div className="wd-track">
        {axis.ticks.map(({ at, left, label }) => <span key={at} className="wd-tick" style={{ left: `${left}%` }}>{label}</span>)}
        {axis.stretches.filter(({ cut }) => cut).map(({ from, to, left, width }) => (
          <span key={from} className="wd-cut-label" style={extent(left, width)}>+{formatDuration(to - from)}</span>
        ))}
      </div>
      <div>Downtime</div>
    </div>
  );
}

function Grid({ axis }: { axis: Axis }) {
  return (
    <div className="wd-lane wd-grid" aria-hidden>
      <div />
      <div className="wd-track">
        {axis.ticks.map(({ at, left }) => <span key={at} className="wd-grid-line" style={{ left: `${left}%` }} />)}
        {axis.stretches.filter(({ cut }) => cut).map(({ from, left, width }) => <span key={from} className="wd-cut" style={extent(left, width)} />)}
      </div>
    </div>
  );
}

function Legend({ hasCuts }: { hasCuts: boolean }) {
  return (
    <div className="wd-row wd-legend wd-quiet">
      {Object.entries(MARKS).map(([kind, word]) => <span key={kind} aria-hidden><span className={`wd-mark wd-mark-${kind}`} />{word}</span>)}
      {Object.entries(BARS).map(([kind, word]) => <span key={kind} aria-hidden><span className={`wd-bar wd-bar-${kind}`} />{word}</span>)}
      {hasCuts && <span aria-hidden><span className="wd-cut" />wait, not to scale</span>}
      <span className="wd-end">Choose a step, then use the arrow keys.</span>
    </div>
  );
}

function targetResult({ guests }: Target): string {
  const down = guests.filter(({ outage }) => outage.down_ms === null && outage.result !== "stays").length;
  if (down > 0) return `${down} not running`;
  const times = guests.flatMap(({ outage }) => outage.down_ms ?? []);
  return times.length === 0 ? "" : `up to ${formatDuration(Math.max(...times))}`;
}

function targetRows(target: Target, open: boolean, toggle: () => void): Row[] {
  const { host, guests } = target;
  const name = host === null ? "No host" : `Host ${host}`;
  const head = (
    <>
      <Button variant="plain" size="sm" hasNoPadding icon={open ? <AngleDownIcon /> : <AngleRightIcon />} aria-expanded={open}
        aria-label={host === null ? "Guests without a host" : `Guests that went to ${host}`} onClick={toggle} />
      {host === null ? <span>No host</span> : <HostLink name={host} />}
      <span className="wd-quiet">{count(guests.length, "guest")}</span>
    </>
  );
  const lane = open ? { bars: target.bars, marks: [] } : target;
  return [
    { key: name, kind: "host", name, head, lane, result: open ? "" : targetResult(target) },
    ...(open ? guests : []).map((guest, index): Row => ({
      key: `${name}/${index}`,
      kind: "guest",
      name: `Guest ${guest.outage.name}`,
      head: <GuestLink name={guest.outage.name} />,
      lane: guest,
      result: downtimeText(guest.outage),
    })),
  ];
}

/** `elapsedMs`: the time since the first sign, up to which an unfinished recovery is drawn. */
export function Picture({ timeline, elapsedMs }: { timeline: Timeline; elapsedMs: number }) {
  const [toggled, setToggled] = useState(new Map<string | null, boolean>());
  const [wanted, setWanted] = useState<string>();
  const picture = useRef<HTMLDivElement>(null);

  const times = timeline.steps.map(({ t_ms }) => t_ms);
  const end = Math.max(0, ...times, timeline.finished ? 0 : elapsedMs);
  const axis = timeAxis([0, end, ...times]);
  const { failed, targets } = lanesOf(timeline, end);
  const rows: Row[] = [
    {
      key: "failed",
      kind: "host",
      name: `Host ${timeline.host}, where it began`,
      head: <><HostLink name={timeline.host} /><span className="wd-quiet">{timeline.cause}</span></>,
      lane: failed,
      result: "",
    },
    ...targets.flatMap((target) => {
      const open = toggled.get(target.host) ?? (target.host === null ? target : timeline).guests.length <= MOST_UNFOLDED_GUESTS;
      return targetRows(target, open, () => setToggled(new Map(toggled).set(target.host, !open)));
    }),
  ];
  const lanes = rows.map(({ lane }) => lane.marks);
  const marks = lanes.flat();
  const chosen = marks.find(({ step }) => identityOf(step) === wanted) ?? marks.find(({ kind }) => kind === "proof") ?? marks[0];

  const move = (event: KeyboardEvent) => {
    const next = chosen && !event.altKey && neighbour(lanes, chosen, event.key);
    if (!next) return;
    event.preventDefault();
    picture.current?.querySelectorAll<HTMLElement>("button.wd-mark")[marks.indexOf(next)]?.focus();
  };

  return (
    <div className="wd-stack wd-recovery">
      <div className="wd-picture" ref={picture} role="group" aria-label="Timeline">
        <Scale axis={axis} />
        <div className="wd-lanes">
          <Grid axis={axis} />
          {rows.map(({ key, kind, name, head, lane, result }) => (
            <div key={key} className={`wd-lane wd-lane-${kind}`} role="group" aria-label={name}>
              <div className="wd-lane-head">{head}</div>
              <Track lane={lane} axis={axis} chosen={chosen} onChoose={({ step }) => setWanted(identityOf(step))} onKeyDown={move} />
              <div>{result}</div>
            </div>
          ))}
        </div>
      </div>
      {chosen && (
        <p className="wd-step" role="note" aria-label="Chosen step">
          <strong>{offsetText(chosen.step.t_ms)}, {chosen.step.what}:</strong> <Words text={chosen.step.text} />
          {chosen.step.on && <span className="wd-quiet"> (recorded by <HostLink name={chosen.step.on} />)</span>}
        </p>
      )}
      <Legend hasCuts={axis.stretches.some(({ cut }) => cut)} />
    </div>
  );
}
