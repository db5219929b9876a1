// A time axis on which long waits are cut out, so that the steps around them stay apart.
// Times are in milliseconds, positions in percent of the axis.

export interface Stretch {
  from: number;
  to: number;
  left: number;
  width: number;
  /** A wait that is drawn shorter than it was. All other stretches share one scale. */
  cut: boolean;
}

export interface Tick {
  at: number;
  left: number;
  label: string;
}

export interface Axis {
  stretches: Stretch[];
  ticks: Tick[];
  position: (at: number) => number;
}

const MOST_CUTS = 4;
const SHORTEST_CUT_MS = 1000;
const CUT_WIDTH = 9;
/** Of the time that is drawn to scale, this share is kept on each side of a cut. */
const CUT_MARGIN = 0.04;
const SHORTEST_AXIS_MS = 10;
const TICK_DISTANCE = 8;

interface Gap {
  from: number;
  to: number;
}

const lengthOf = (gap: Gap) => gap.to - gap.from;

/** The longest gaps, as long as each is longer than all that remains to scale. */
function gapsToCut(times: number[], total: number): { gaps: Gap[]; rest: number } {
  const longest = times
    .slice(1)
    .map((to, index) => ({ from: times[index] ?? to, to }))
    .sort((a, b) => lengthOf(b) - lengthOf(a))
    .slice(0, MOST_CUTS);
  let chosen = { gaps: [] as Gap[], rest: total };
  let rest = total;
  for (const [index, gap] of longest.entries()) {
    rest -= lengthOf(gap);
    if (lengthOf(gap) < SHORTEST_CUT_MS || rest <= 0) break;
    if (lengthOf(gap) > rest) chosen = { gaps: longest.slice(0, index + 1), rest };
  }
  chosen.gaps.sort((a, b) => a.from - b.from);
  return chosen;
}

function stretchesOf(times: number[]): Stretch[] {
  const first = times[0] ?? 0;
  const last = Math.max(times.at(-1) ?? 0, first + SHORTEST_AXIS_MS);
  const { gaps, rest } = gapsToCut(times, last - first);
  const margin = rest * CUT_MARGIN;
  const scale = (100 - gaps.length * CUT_WIDTH) / (rest + 2 * margin * gaps.length);
  const edges = [first, ...gaps.flatMap((gap) => [gap.from + margin, gap.to - margin]), last];
  let left = 0;
  return edges.slice(1).map((to, index) => {
    const from = edges[index] ?? to;
    const cut = index % 2 === 1;
    const width = cut ? CUT_WIDTH : (to - from) * scale;
    left += width;
    return { from, to, left: left - width, width, cut };
  });
}

/** 1, 2 or 5 times a power of ten. */
function roundInterval(least: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(least, 1)));
  return [1, 2, 5].map((factor) => factor * power).find((one) => one >= least) ?? 10 * power;
}

function ticksOf(stretches: Stretch[]): Tick[] {
  const ticks: Tick[] = [];
  for (const { from, to, left, width, cut } of stretches) {
    if (cut) continue;
    const scale = width / (to - from);
    const interval = roundInterval(TICK_DISTANCE / scale);
    const digits = Math.max(0, 3 - Math.floor(Math.log10(interval)));
    for (let count = Math.ceil(from / interval); count * interval <= to; count++) {
      const at = count * interval + 0; // adding 0 turns -0 into 0
      ticks.push({ at, left: left + (at - from) * scale, label: `${(at / 1000).toFixed(digits)} s` });
    }
  }
  return ticks;
}

/** An axis from the first to the last of these times. */
export function timeAxis(times: number[]): Axis {
  const stretches = stretchesOf([...new Set(times)].sort((a, b) => a - b));
  const position = (at: number) => {
    const stretch = stretches.find(({ to }) => at <= to);
    if (stretch === undefined) return 100;
    const { from, to, left, width } = stretch;
    return left + (Math.max(at - from, 0) / (to - from)) * width;
  };
  return { stretches, ticks: ticksOf(stretches), position };
}

/** Shifts ascending positions until neighbours are `distance` apart, within the axis. */
export function spread(positions: number[], distance: number): number[] {
  const least = Math.min(distance, 100 / positions.length);
  let floor = -Infinity;
  const pushed = positions.map((position) => (floor = Math.max(position, floor + least)));
  let ceiling = 100 + least;
  return pushed
    .reverse()
    .map((position) => (ceiling = Math.min(position, ceiling - least)))
    .reverse();
}
