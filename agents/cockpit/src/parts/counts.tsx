import { Card, CardBody } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { count } from "../text/format";
import { gravity, toneOf } from "../text/tones";
import type { Counts } from "../views/site";
import { StateLabel } from "./state";

/** "1 dead, 2 alive", the worst first. Of the states, only `nouns` have a plural. */
export function StateCounts({ counts, none = "none", nouns = [] }: { counts: Counts; none?: string; nouns?: string[] }) {
  const states = Object.keys(counts).filter((state) => state !== "total" && counts[state]).sort((a, b) => gravity(a) - gravity(b));
  if (states.length === 0) return none && <span className="wd-quiet">{none}</span>;
  return (
    <span className="wd-inline">
      {states.map((state) => <StateLabel key={state} state={count(counts[state] ?? 0, state, nouns.includes(state) ? undefined : state)} tone={toneOf(state)} />)}
    </span>
  );
}

/** A headline figure; several stand in a `wd-tiles`. */
export function Tile({ title, figure, children }: { title: string; figure: ReactNode; children?: ReactNode }) {
  return (
    <Card isCompact role="group" aria-label={title}>
      <CardBody>
        <div className="wd-quiet">{title}</div>
        <div className="wd-figure">{figure}</div>
        {children}
      </CardBody>
    </Card>
  );
}

const SATURATED_PERCENT = 90;

/** How full something is, as a bar and a number. */
export function Meter({ percent, of }: { percent: number; of?: string }) {
  const isSaturated = percent >= SATURATED_PERCENT;
  return (
    <span className={isSaturated ? "wd-meter wd-saturated" : "wd-meter"}>
      <span className="wd-meter-bar" aria-hidden><span style={{ width: `${Math.min(percent, 100)}%` }} /></span>
      {isSaturated ? <span title="saturated"><StateLabel state={`${Math.round(percent)} %`} tone="bad" /></span> : `${Math.round(percent)} %`}
      {of && <span className="wd-quiet"> of {of}</span>}
    </span>
  );
}
