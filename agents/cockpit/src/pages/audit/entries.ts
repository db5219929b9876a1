// The results of `audit` and `audit-verify`.

export interface Entry {
  time: string;
  unix_ms: number;
  host: string;
  chain: string;
  seq: number;
  kind: string;
  user: string;
  uid: number | null;
  role: string;
  action: string;
  subject: string;
  detail: string;
  result: string;
  error: string;
  request: number | null;
  count: number;
  /** false: the line's hash is wrong. */
  authentic: boolean;
}

export interface EntryPage {
  entries: Entry[];
  next: string | null;
  hosts: string[];
  /** Hosts with entries that this one has not copied yet. */
  behind: string[];
}

export interface Verification {
  intact: boolean;
  entries: number;
  chains: { host: string; chain: string; copy: boolean; first_seq: number; last_seq: number; entries: number; intact: boolean }[];
  findings: { tampering: boolean; what: string; host: string; file: string; line: number | null; text: string }[];
  /** The hosts whose chains were compared with these. */
  witnesses: string[];
}

/**
 * Reads up to `wanted` entries. One request scans a bounded part of the trail, so its page may be
 * short or empty although more entries follow.
 */
export async function readEntries(
  askPage: (limit: number, cursor: string | null) => Promise<EntryPage>,
  wanted: number,
): Promise<EntryPage> {
  const mostPerRequest = 1000;
  const entries: Entry[] = [];
  let cursor: string | null = null;
  for (;;) {
    const page: EntryPage = await askPage(Math.min(wanted - entries.length, mostPerRequest), cursor);
    entries.push(...page.entries);
    cursor = page.next;
    if (cursor === null || entries.length >= wanted) return { ...page, entries };
  }
}

export const FILTERS = ["text", "host", "user", "subject", "kind", "since", "until"] as const;

/** As in the address. `since` and `until` are local times to the minute: 2026-03-01T12:00. */
export type Filters = Partial<Record<(typeof FILTERS)[number], string>>;

/** The arguments of `audit`. `until` includes its whole minute; a time that is none is passed on, for wardomd to refuse. */
export function argumentsOf({ since, until, ...texts }: Filters): Record<string, string | number | undefined> {
  const time = (text: string | undefined, add: number) => (text && Number.isFinite(Date.parse(text)) ? Date.parse(text) + add : text);
  return { ...texts, since: time(since, 0), until: time(until, 59_999) };
}

export const CSV_KEYS = [
  "time", "host", "chain", "seq", "kind", "user", "uid", "role", "action", "subject", "detail", "result", "error", "request", "count", "authentic",
] as const satisfies (keyof Entry)[];
