export const SEVERITIES = ["critical", "warning", "note"] as const;
export type Severity = (typeof SEVERITIES)[number];

export interface Problem {
  severity: Severity;
  what: string;
  where: string;
  do: string;
  domain: string | null;
  hosts: string[];
  guests: string[];
}

/** wardomd's findings about a guest, a migration or a maintenance. */
export interface Finding {
  id: string;
  why: string;
  fix: string | null;
}

/** How many guests a problem is about beyond those in `guests`. Only the end of `where` tells. */
export function unnamedGuests({ where, guests }: Pick<Problem, "where" | "guests">): number {
  const named = guests.join(", ");
  return where.startsWith(named) ? Number(/^ and (\d+) more$/.exec(where.slice(named.length))?.[1] ?? 0) : 0;
}
