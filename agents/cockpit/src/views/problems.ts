export const SEVERITIES = ["critical", "warning", "note"] as const;
export type { RatedProblem as Problem } from "./interface";
