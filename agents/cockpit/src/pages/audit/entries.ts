// The results of `audit` and `audit-verify`.

import type { AuditPage as EntryPage, AuditRequest, CheckedEntry as Entry } from "../../views/interface";

export type { Entry, EntryPage };
export type { AuditVerdict as Verification } from "../../views/interface";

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

/** The arguments of `audit`. `until` includes its whole minute; a time that is none becomes -1, for wardomd to refuse. */
export function argumentsOf({ since, until, ...texts }: Filters): AuditRequest {
  const time = (text: string | undefined, add: number) => (!text ? undefined : Number.isFinite(Date.parse(text)) ? Date.parse(text) + add : -1);
  return { ...texts, since: time(since, 0), until: time(until, 59_999) };
}

export const CSV_KEYS = [
  "time", "host", "chain", "seq", "kind", "user", "uid", "role", "action", "subject", "detail", "result", "error", "request", "count", "authentic",
] as const satisfies (keyof Entry)[];
