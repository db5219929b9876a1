// A guest's rules as a form holds them, and the request that their changes come to. Pure.
import { SETTINGS, type GuestSettings } from "../../views/interface";

export type Rule = keyof typeof SETTINGS;
export const RULES = Object.keys(SETTINGS) as Rule[];

type Value = string | number | boolean | readonly string[];
/** Numbers, and lists of free words, are held as they are typed. */
export type RuleForm = Record<Rule, string | boolean | readonly string[]>;

export function formOf(settings: GuestSettings): RuleForm {
  const held = (rule: Rule) => {
    const value: Value = settings[rule] ?? SETTINGS[rule].default;
    if (typeof value === "number") return String(value);
    return typeof value === "object" && SETTINGS[rule].kind === "words" ? value.join(", ") : value;
  };
  return Object.fromEntries(RULES.map((rule) => [rule, held(rule)])) as RuleForm;
}

export function errorOf(form: RuleForm, rule: Rule): string | undefined {
  const setting = SETTINGS[rule];
  if (setting.kind !== "number") return undefined;
  const text = String(form[rule]);
  const fits = /^\s*-?\d+\s*$/.test(text) && Number(text) >= setting.minimum && Number(text) <= setting.maximum;
  return fits ? undefined : `Give a whole number from ${setting.minimum} to ${setting.maximum}.`;
}

/** As `guest-set` takes it. */
export function valueOf(form: RuleForm, rule: Rule): Value {
  const [held, setting] = [form[rule], SETTINGS[rule]];
  if (typeof held !== "string") return held;
  if (setting.kind === "number") return Number(held);
  return setting.kind === "words" ? held.split(/[\s,]+/).filter(Boolean) : held.trim() || setting.default;
}

export function ruleText(value: Value): string {
  if (typeof value === "boolean") return value ? "yes" : "no";
  return typeof value === "object" ? value.join(", ") || "none" : String(value);
}

/** Only what differs, so that another person's change of another rule stays. */
export function changesOf(before: RuleForm, after: RuleForm): { rule: Rule; from: Value; to: Value }[] {
  const plain = (value: Value) => JSON.stringify(typeof value === "object" ? [...value].sort() : value);
  return RULES.map((rule) => ({ rule, from: valueOf(before, rule), to: valueOf(after, rule) }))
    .filter(({ from, to }) => plain(from) !== plain(to));
}

/** What someone else has changed since `before`, and `edited` would overwrite. */
export function conflictsOf(before: RuleForm, edited: RuleForm, now: RuleForm): ReturnType<typeof changesOf> {
  const touches = (from: RuleForm, rule: Rule) => changesOf(from, edited).some((change) => change.rule === rule);
  return changesOf(before, now).filter(({ rule }) => touches(before, rule) && touches(now, rule));
}
