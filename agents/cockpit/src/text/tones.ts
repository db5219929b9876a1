// How grave each of wardomd's words for a state is.

/** Worst first. */
export const TONES = ["bad", "warning", "busy", "unknown", "info", "off", "good"] as const;
export type Tone = (typeof TONES)[number];

const WORDS: Record<Exclude<Tone, "unknown">, string> = {
  bad: "dead isolated split storage-cut down silent lost crashed hung refused failed failing critical paused-ioerror given-up evacuating",
  warning: "suspect daemon-down mgmt-lost storage-lost degraded warning unconfirmed watch quarantined paused yielded disarmed",
  busy: "starting stopping claiming claimed assigned migrating yielding queued waiting checking",
  info: "note elsewhere",
  off: "maintenance left stopped off cancelled",
  good: "alive up ok on running healthy armed done finished completed",
};

const TONE_OF = new Map(
  Object.entries(WORDS).flatMap(([tone, words]) => words.split(" ").map((word) => [word, tone as Tone] as const)));

export function toneOf(word: string | null | undefined): Tone {
  return TONE_OF.get(word ?? "") ?? "unknown";
}

/** For sorting: the worst is the least. */
export function gravity(word: string | null | undefined): number {
  return TONES.indexOf(toneOf(word));
}
