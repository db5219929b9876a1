// A guest's rules as a form holds them, and the request that their changes come to. Pure.
import type { GuestDetails } from "../../views/details";

export function formOf(guest: GuestDetails) {
  const { prefer, avoid, after, up_when, on_crash, on_io_error, on_shutdown, pinned, soft, alive_when, on_hang } = guest;
  return {
    priority: String(guest.priority),
    prefer, avoid, after, up_when, on_crash, on_io_error, on_shutdown, pinned, soft, alive_when, on_hang,
    apart_by: guest.apart_by ?? "",
    together: guest.together ?? "",
    apart: guest.apart.join(", "),
    labels: guest.labels.join(", "),
    isolation: guest.isolation_from === "guest" ? guest.isolation : "default",
    max_pause: guest.max_pause_ms === null ? "default" : `${guest.max_pause_ms}ms`,
    post_copy: guest.post_copy === null ? "default" : guest.post_copy ? "on" : "off",
  };
}

export type RuleForm = ReturnType<typeof formOf>;
export type Rule = keyof RuleForm;
type Value = string | number | boolean | string[];

export const TITLES: Record<Rule, string> = {
  priority: "Priority",
  prefer: "Prefer",
  avoid: "Avoid",
  apart: "Apart",
  soft: "Apart only if possible",
  apart_by: "Apart by label",
  together: "Together",
  labels: "Host labels",
  after: "Start after",
  up_when: "Up when",
  alive_when: "Alive when",
  on_hang: "On hang",
  on_crash: "On crash",
  on_io_error: "On I/O error",
  on_shutdown: "On shutdown",
  isolation: "When isolated",
  max_pause: "Longest pause",
  post_copy: "Post-copy",
  pinned: "Pinned",
};

export function priorityError({ priority }: RuleForm): string | undefined {
  return /^\s*-?\d+\s*$/.test(priority) && Math.abs(Number(priority)) <= 1000 ? undefined : "Give a whole number from -1000 to 1000.";
}

/** As `guest-set` takes them. */
function valuesOf(form: RuleForm): Record<Rule, Value> {
  const words = (text: string) => text.split(/[\s,]+/).filter(Boolean);
  return {
    ...form,
    priority: Number(form.priority),
    apart: words(form.apart),
    labels: words(form.labels),
    up_when: form.up_when.trim() || "started",
    alive_when: form.alive_when.trim() || "none",
    apart_by: form.apart_by.trim() || "none",
    together: form.together.trim() || "none",
    max_pause: form.max_pause.trim() || "default",
  };
}

export function ruleText(value: Value): string {
  if (typeof value === "boolean") return value ? "yes" : "no";
  return Array.isArray(value) ? value.join(", ") || "none" : String(value);
}

/** Only what differs, so that another person's change of another rule stays. */
export function changesOf(before: RuleForm, after: RuleForm): { rule: Rule; from: Value; to: Value }[] {
  const [from, to] = [valuesOf(before), valuesOf(after)];
  const plain = (value: Value) => JSON.stringify(Array.isArray(value) ? [...value].sort() : value);
  return (Object.keys(TITLES) as Rule[])
    .filter((rule) => plain(from[rule]) !== plain(to[rule]))
    .map((rule) => ({ rule, from: from[rule], to: to[rule] }));
}

/** What someone else has changed since `before`, and `edited` would overwrite. */
export function conflictsOf(before: RuleForm, edited: RuleForm, now: RuleForm): ReturnType<typeof changesOf> {
  const touches = (from: RuleForm, rule: Rule) => changesOf(from, edited).some((change) => change.rule === rule);
  return changesOf(before, now).filter(({ rule }) => touches(before, rule) && touches(now, rule));
}
