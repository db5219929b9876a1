// The results of `timeline` and `timeline-list`.

/** How a downtime relates to the true one. */
export type Bound = "exact" | "at-most" | "at-least";

export interface RecoverySummary {
  id: string;
  host: string | null;
  cause: string;
  cause_text: string;
  proof: string;
  first_sign: number;
  finished: boolean;
}

export interface ListedRecovery extends RecoverySummary {
  guests: string[];
  not_restarted: string[];
  longest_down_ms: number | null;
  down_bound: Bound | null;
}

export interface Step {
  /** After the first sign. */
  t_ms: number;
  /** The host that recorded it. */
  on: string | null;
  what: string;
  text: string;
}

export interface Outage {
  name: string;
  to: string | null;
  /** null: it does not run again yet. */
  down_ms: number | null;
  down_bound: Bound;
  down_since_ms: number;
  /** What the downtime is counted from. */
  down_since: string;
  result: string;
}

export interface Timeline extends RecoverySummary {
  steps: Step[];
  guests: Outage[];
}
