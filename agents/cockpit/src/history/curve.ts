// A series' points as `history` sends them (docs/internals/history.md), made ready to draw. Pure.
import type { Reply } from "../link/daemon";
import { formatBytes, formatMib, formatNumber, NONE } from "../text/format";
import type { Point } from "../views/rows";

export type Points = Pick<Reply<"history">, "unit" | "step_ms" | "interval_ms" | "points">;

export interface Curve {
  /** Seconds since 1970. In the other three, null stands in each gap. */
  times: number[];
  min: (number | null)[];
  mean: (number | null)[];
  max: (number | null)[];
  gaps: number;
}

/** As in `wardomctl history`, a line does not bridge more than a step and one and a half readings. */
export function curveOf({ points = [], step_ms = 0, interval_ms }: Points): Curve {
  const bridged = (step_ms + 1.5 * (interval_ms ?? 0)) / 1000;
  const curve: Curve = { times: [], min: [], mean: [], max: [], gaps: 0 };
  const add = (time: number, min: number | null, mean: number | null, max: number | null) => {
    curve.times.push(time);
    curve.min.push(min);
    curve.mean.push(mean);
    curve.max.push(max);
  };
  for (const [time, min, mean, max] of points) {
    const last = curve.times.at(-1);
    if (last !== undefined && time - last > bridged) {
      add((last + time) / 2, null, null, null);
      curve.gaps++;
    }
    add(time, min, mean, max);
  }
  return curve;
}

/** Over all readings; undefined without any. */
export function summaryOf(points: Point[]): { min: number; mean: number; max: number } | undefined {
  const readings = points.reduce((total, point) => total + point[4], 0);
  if (readings === 0) return undefined;
  return {
    min: Math.min(...points.map((point) => point[1])),
    mean: points.reduce((total, point) => total + point[2] * point[4], 0) / readings,
    max: Math.max(...points.map((point) => point[3])),
  };
}

export function formatValue(value: number | null | undefined, unit = ""): string {
  if (value == null) return NONE;
  if (unit === "B/s") return `${formatBytes(value)}/s`;
  if (unit === "MiB") return formatMib(value);
  return `${formatNumber(value)}${unit === "" || unit.startsWith("/") ? "" : " "}${unit === "C" ? "°C" : unit}`;
}
