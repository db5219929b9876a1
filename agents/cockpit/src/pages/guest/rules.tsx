import { ExpandableSection } from "@patternfly/react-core";
import { useState } from "react";
import { told } from "../../actions/outcome";
import { ask } from "../../link/daemon";
import { ACTION_TIMEOUT_MS, ActionButton, Confirm } from "../../parts/action";
import { Facts } from "../../parts/layout";
import { distinctName, type Domain } from "../../views/domain";
import { SETTINGS, type GuestDetails } from "../../views/interface";
import { changesOf, conflictsOf, errorOf, formOf, RULES, ruleText, type Rule } from "./rule-changes";
import { RuleField } from "./rule-field";

const MAIN_RULES: Rule[] = ["priority", "apart", "prefer", "avoid", "after"];
const MORE_RULES = RULES.filter((rule) => !MAIN_RULES.includes(rule));
const titleOf = (rule: Rule) => SETTINGS[rule].title;

export function RuleFacts({ guest }: { guest: GuestDetails }) {
  // These are shown as they are in force, also where wardom.toml or a default decides.
  const { priority, prefer, avoid, apart, after, on_crash, on_io_error, on_shutdown, isolation, on_hang } = guest;
  const shown = {
    ...guest.settings,
    ...{ priority, prefer, avoid, apart, after, on_crash, on_io_error, on_shutdown, isolation },
    ...(guest.alive_when && guest.alive_when !== "none" ? { on_hang } : {}),
  };
  return (
    <Facts facts={[...MAIN_RULES, ...MORE_RULES].flatMap((rule): [string, string][] => {
      const value = shown[rule];
      return value === undefined ? [] : [[titleOf(rule), ruleText(value)]];
    })} />
  );
}

function RulesDialog({ guest, domain }: { guest: GuestDetails; domain: Domain }) {
  const before = formOf(guest.settings);
  const [form, setForm] = useState(before);
  const error = RULES.some((rule) => errorOf(form, rule));
  const changes = error ? [] : changesOf(before, form);
  const name = distinctName(guest, domain.guests);
  const save = async () => {
    const conflicts = conflictsOf(before, form, formOf((await ask({ do: "guest-show", guest: guest.uuid })).settings));
    if (conflicts.length > 0) {
      const news = conflicts.map(({ rule, to }) => `${titleOf(rule)} is now ${ruleText(to)}`).join("; ");
      throw new Error(`Nothing is saved, because the rules have changed meanwhile: ${news}. Close this and edit them again.`);
    }
    return ask({ do: "guest-set", guest: guest.uuid, ...Object.fromEntries(changes.map(({ rule, to }) => [rule, to])) }, ACTION_TIMEOUT_MS);
  };
  const field = (rule: Rule) => <RuleField key={rule} rule={rule} form={form} onChange={setForm} domain={domain} own={[guest.uuid]} />;
  return (
    <Confirm title={`Rules of ${name}`} confirm="Save" guest={guest} ready={changes.length > 0} action={save} done={told(`The rules of ${name} are saved`)}>
      <div className="wd-fields">{MAIN_RULES.filter((rule) => rule !== "after").map(field)}</div>
      {field("after")}
      <ExpandableSection toggleText="More rules">
        <div className="wd-fields">{MORE_RULES.map(field)}</div>
      </ExpandableSection>
      <div role="status" aria-label="Changes">
        {changes.length === 0 ? <p className="wd-quiet">Nothing is changed yet.</p> : (
          <Facts facts={changes.map(({ rule, from, to }) => [titleOf(rule), `from ${ruleText(from)} to ${ruleText(to)}`])} />
        )}
      </div>
    </Confirm>
  );
}

export function EditRulesButton({ guest, domain }: { guest: GuestDetails; domain: Domain }) {
  // After an upgrade, a wardomd of an earlier release may still answer.
  if (!Object.hasOwn(guest, "settings")) return <span className="wd-quiet">Restart wardomd on this host to edit rules.</span>;
  return <ActionButton label="Edit rules" small command="guest-set" dialog={<RulesDialog guest={guest} domain={domain} />} />;
}
