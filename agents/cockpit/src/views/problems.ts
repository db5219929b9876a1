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
