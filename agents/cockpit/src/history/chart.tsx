import { useEffect, useRef } from "react";
import uPlot from "uplot";
import { useStore } from "../store";
import { formatTime } from "../text/format";
import { darkTheme } from "../theme";
import { formatValue, type Curve } from "./curve";

const HEIGHT = 170;
const DAY_S = 86_400;
const BINARY_STEPS = Array.from({ length: 60 }, (_, power) => 2 ** (power - 4));

function timeTick(seconds: number, stepS: number, spanS: number): string {
  const text = formatTime(seconds * 1000);
  if (stepS >= DAY_S) return text.slice(spanS > 200 * DAY_S ? 0 : 5, 10);
  return text.slice(spanS > DAY_S ? 5 : 11, 16);
}

/** A reading between two gaps has no line, so it gets a dot. */
function lonePoints({ mean }: Curve): number[] {
  return mean.flatMap((value, index) => (value !== null && mean[index - 1] == null && mean[index + 1] == null ? [index] : []));
}

interface Props {
  /** The text alternative. */
  description: string;
  curve: Curve;
  unit: string;
  sinceMs: number;
  untilMs: number;
}

/** The mean as a line, with the range from minimum to maximum behind it. */
export function Chart({ description, curve, unit, sinceMs, untilMs }: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const readout = useRef<HTMLDivElement>(null);
  const dark = useStore(darkTheme);

  useEffect(() => {
    const element = frame.current;
    if (!element) return;
    const token = (name: string) => getComputedStyle(element).getPropertyValue(`--pf-t--global--${name}`);
    const line = token("color--brand--default");
    const grid = { stroke: "rgb(128 128 128 / 20%)", width: 1 };
    const axis = { stroke: token("text--color--subtle"), font: `12px ${getComputedStyle(element).fontFamily}`, grid, ticks: grid };
    const edge = { width: 0, points: { show: false } };
    const showReading = ({ cursor: { idx } }: uPlot) => {
      if (!readout.current) return;
      readout.current.textContent = idx == null || curve.mean[idx] == null ? ""
        : `${formatTime((curve.times[idx] ?? 0) * 1000)}: ${formatValue(curve.mean[idx], unit)}`;
    };
    const plot = new uPlot({
      width: element.clientWidth,
      height: HEIGHT,
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
      scales: {
        x: { range: [sinceMs / 1000, untilMs / 1000] },
        y: { range: (_plot, min, max) => [Math.min(0, min), unit === "%" && max > 50 ? Math.max(100, max) : (max > 0 ? max * 1.1 : 1)] },
      },
      axes: [
        { ...axis, size: 30, space: 80, values: (_plot, ticks, _axis, _space, step) => ticks.map((tick) => timeTick(tick, step, (untilMs - sinceMs) / 1000)) },
        { ...axis, size: 88, ...(["B/s", "MiB"].includes(unit) && { incrs: BINARY_STEPS }), values: (_plot, ticks) => ticks.map((tick) => formatValue(tick, unit)) },
      ],
      series: [{}, edge, edge, { stroke: line, width: 2, points: { show: false, size: 5, fill: line, filter: lonePoints(curve) } }],
      bands: [{ series: [1, 2], fill: dark ? "rgb(146 197 249 / 25%)" : "rgb(0 102 204 / 18%)" }],
      hooks: { setCursor: [showReading] },
    }, [curve.times, curve.max, curve.min, curve.mean], element);
    const resizing = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: HEIGHT }));
    resizing.observe(element);
    return () => {
      resizing.disconnect();
      plot.destroy();
    };
  }, [curve, unit, sinceMs, untilMs, dark]);

  return (
    <div className="wd-chart">
      <div ref={frame} role="img" aria-label={description} style={{ height: HEIGHT }} />
      <div ref={readout} className="wd-readout" aria-hidden />
    </div>
  );
}
