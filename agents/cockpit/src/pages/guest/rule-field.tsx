import { CheckField, NamesField, SelectField, TextField, type Choice } from "../../parts/fields";
import { distinctName, type Domain } from "../../views/domain";
import { SETTINGS } from "../../views/interface";
import { errorOf, type Rule, type RuleForm } from "./rule-changes";

interface Props {
  rule: Rule;
  form: RuleForm;
  onChange: (form: RuleForm) => void;
  domain: Domain;
  /** The UUIDs of the guests whose rule it is. */
  own: string[];
}

export function RuleField({ rule, form, onChange, domain, own }: Props) {
  const [setting, value] = [SETTINGS[rule], form[rule]];
  const common = {
    label: setting.title,
    help: `${setting.description}.`,
    onChange: (changed: typeof value) => onChange({ ...form, [rule]: changed }),
  };
  if (typeof value === "boolean") return <CheckField {...common} value={value} />;
  if (typeof value === "object") {
    if (setting.kind === "hosts") return <NamesField {...common} value={[...value]} names={domain.hosts.map(({ name }) => name)} />;
    // wardomd refuses a name that several guests have.
    const uses = new Map<string, number>();
    for (const { name } of domain.guests) uses.set(name, (uses.get(name) ?? 0) + 1);
    const others = domain.guests.filter(({ uuid }) => !own.includes(uuid)).map(({ name, uuid }) => (uses.get(name) === 1 ? name : uuid));
    const byUuid = new Map(domain.guests.map((guest) => [guest.uuid, guest]));
    const labelOf = (word: string) => {
      const other = byUuid.get(word);
      return other ? distinctName(other, domain.guests) : word;
    };
    return <NamesField {...common} value={[...value]} names={others} labelOf={labelOf} />;
  }
  if (setting.kind !== "choice") return <TextField {...common} value={value} error={errorOf(form, rule)} />;
  const choices = setting.enum.map((word): Choice => (word === "default" ? [word, "as wardom.toml says"] : word));
  return <SelectField {...common} value={value} choices={choices} />;
}
