import { ExpandableSection } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { told, type Outcome } from "../../actions/outcome";
import { ask } from "../../link/daemon";
import { ACTION_TIMEOUT_MS, ActionButton, Confirm } from "../../parts/action";
import { CheckField, NamesField, SelectField, TextField } from "../../parts/fields";
import { Facts } from "../../parts/layout";
import type { GuestDetails } from "../../views/details";
import { distinctName, type Domain } from "../../views/domain";
import { changesOf, conflictsOf, formOf, priorityError, ruleText, TITLES, type Rule, type RuleForm } from "./rule-changes";

export function RuleFacts({ guest }: { guest: GuestDetails }) {
  const form = formOf(guest);
  const fact = (rule: Rule): [string, string] => [TITLES[rule], ruleText(form[rule]) || "none"];
  const unusual = (rule: Rule, usual: unknown) => (form[rule] === usual ? [] : [fact(rule)]);
  return (
    <Facts facts={[
      ...(["priority", "prefer", "avoid", "apart", "after"] as const).map(fact),
      ...unusual("soft", false),
      ...unusual("apart_by", ""),
      ...unusual("together", ""),
      ...unusual("labels", ""),
      ...unusual("up_when", "started"),
      ...(form.alive_when === "none" ? [] : [fact("alive_when"), fact("on_hang")]),
      ...(["on_crash", "on_io_error", "on_shutdown"] as const).map(fact),
      [TITLES.isolation, guest.isolation],
      ...unusual("max_pause", "default"),
      ...unusual("post_copy", "default"),
      ...unusual("pinned", false),
    ]} />
  );
}

function RulesDialog({ guest, domain }: { guest: GuestDetails; domain: Domain }) {
  const before = formOf(guest);
  const [form, setForm] = useState(before);
  const field = <R extends Rule>(rule: R) => ({
    label: TITLES[rule],
    value: form[rule],
    onChange: (value: RuleForm[R]) => setForm({ ...form, [rule]: value }),
  });
  const error = priorityError(form);
  const changes = error ? [] : changesOf(before, form);
  const hosts = domain.hosts.map(({ name }) => name);
  // wardomd refuses a name that several guests have.
  const others = useMemo(() => domain.guests.filter(({ uuid }) => uuid !== guest.uuid)
    .map((other) => (distinctName(other, domain.guests) === other.name ? other.name : other.uuid)), [domain, guest]);
  const labelOf = (word: string) => {
    const other = domain.guests.find(({ uuid }) => uuid === word);
    return other ? distinctName(other, domain.guests) : word;
  };
  const name = distinctName(guest, domain.guests);
  const save = async () => {
    const conflicts = conflictsOf(before, form, formOf(await ask<GuestDetails>({ do: "guest-show", guest: guest.uuid })));
    if (conflicts.length > 0) {
      const news = conflicts.map(({ rule, to }) => `${TITLES[rule]} is now ${ruleText(to)}`).join("; ");
      throw new Error(`Nothing is saved, because the rules have changed meanwhile: ${news}. Close this and edit them again.`);
    }
    return ask<Outcome>({ do: "guest-set", guest: guest.uuid, ...Object.fromEntries(changes.map(({ rule, to }) => [rule, to])) }, ACTION_TIMEOUT_MS);
  };
  const usual: [string, string] = ["default", "as wardom.toml says"];
  return (
    <Confirm title={`Rules of ${name}`} confirm="Save" guest={guest} ready={changes.length > 0} action={save} done={told(`The rules of ${name} are saved`)}>
      <div className="wd-fields">
        <TextField {...field("priority")} error={error} help="Higher starts first; -1000 to 1000." />
        <TextField {...field("apart")} help="Groups of guests of which no two share a host, with commas between." />
        <NamesField {...field("prefer")} names={hosts} help="It goes to these hosts before all others." />
        <NamesField {...field("avoid")} names={hosts} help="It never goes to these hosts." />
      </div>
      <NamesField {...field("after")} names={others} labelOf={labelOf} help="When they start anew too, these guests are up before it starts." />
      <ExpandableSection toggleText="More rules">
        <div className="wd-fields">
          <TextField {...field("together")} help="A group of guests that share a host where there is room." />
          <TextField {...field("apart_by")} help="A prefix of host labels, such as rack: its groups keep to different racks." />
          <CheckField {...field("soft")} help="It runs beside its group rather than waits." />
          <TextField {...field("alive_when")} help="none, agent or tcp:ADDRESS:PORT. Silent there and idle, it counts as hung." />
          <SelectField {...field("on_hang")} choices={["restart", "elsewhere", "leave"]} />
          <TextField {...field("labels")} help="Labels that its host must have, with commas between." />
          <TextField {...field("up_when")} help="started, agent, tcp:ADDRESS:PORT, or a time such as 30s." />
          <SelectField {...field("on_crash")} choices={["leave", "restart", "elsewhere", usual]} />
          <SelectField {...field("on_io_error")} choices={["leave", "resume", "elsewhere", usual]} />
          <SelectField {...field("on_shutdown")} choices={["leave", "restart", "elsewhere", usual]} />
          <SelectField {...field("isolation")} choices={["leave", "shutdown", "kill", usual]} />
          <TextField {...field("max_pause")} help="In a live migration: a time such as 300ms, or default." />
          <SelectField {...field("post_copy")} choices={["on", "off", usual]} />
          <CheckField {...field("pinned")} help="Balancing leaves it where it is." />
        </div>
      </ExpandableSection>
      <div role="status" aria-label="Changes">
        {changes.length === 0 ? <p className="wd-quiet">Nothing is changed yet.</p> : (
          <Facts facts={changes.map(({ rule, from, to }) => [TITLES[rule], `from ${ruleText(from)} to ${ruleText(to)}`])} />
        )}
      </div>
    </Confirm>
  );
}

export function EditRulesButton({ guest, domain }: { guest: GuestDetails; domain: Domain }) {
  return <ActionButton label="Edit rules" small command="guest-set" dialog={<RulesDialog guest={guest} domain={domain} />} />;
}
