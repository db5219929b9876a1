import { Button, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { FILTERS, type Filters } from "./entries";
import "./audit.css";

const KINDS = new Map([
  ["change", "Changes on request"],
  ["refusal", "Refusals"],
  ["wardom", "Wardom's own actions"],
  ["direct", "Changes past the daemon"],
  ["trail", "Events of the trail"],
]);

interface Props {
  filters: Filters;
  hosts: string[];
  onApply: (filters: Filters) => void;
}

export function FilterForm({ filters, hosts, onApply }: Props) {
  const [draft, setDraft] = useState(filters);
  const applied = JSON.stringify(filters);
  const [draftedFrom, setDraftedFrom] = useState(applied);
  if (draftedFrom !== applied) {
    setDraftedFrom(applied);
    setDraft(filters);
  }

  const edited = (key: keyof Filters, value: string) => ({ ...draft, [key]: value || undefined });
  const field = (key: keyof Filters, label: string, type: "text" | "datetime-local" = "text") => (
    <div>
      <label htmlFor={`wd-audit-${key}`}>{label}</label>
      <TextInput id={`wd-audit-${key}`} type={type} maxLength={200} value={draft[key] ?? ""} onChange={(_event, value) => setDraft(edited(key, value))} />
    </div>
  );
  const choice = (key: keyof Filters, label: string, choices: Map<string, string>) => {
    const chosen = draft[key] ?? "";
    const all = new Map([["", "All"], ...choices]);
    if (!all.has(chosen)) all.set(chosen, chosen);
    return (
      <div>
        <label htmlFor={`wd-audit-${key}`}>{label}</label>
        <FormSelect id={`wd-audit-${key}`} value={chosen} onChange={(_event, value) => onApply(edited(key, value))}>
          {[...all].map(([value, text]) => <FormSelectOption key={value} value={value} label={text} />)}
        </FormSelect>
      </div>
    );
  };
  return (
    <form className="wd-audit-filters" role="search" aria-label="Filters" onSubmit={(event) => {
      event.preventDefault();
      onApply(draft);
    }}>
      {field("text", "Contains")}
      {field("user", "User")}
      {field("subject", "Guest or host")}
      {choice("kind", "Kind", KINDS)}
      {choice("host", "Recorded on", new Map(hosts.map((host) => [host, host])))}
      {field("since", "From", "datetime-local")}
      {field("until", "Until", "datetime-local")}
      <div className="wd-row">
        <Button type="submit" variant="secondary">Filter</Button>
        <Button variant="link" isDisabled={FILTERS.every((key) => !filters[key] && !draft[key])} onClick={() => {
          setDraft({});
          onApply({});
        }}>Reset</Button>
      </div>
    </form>
  );
}
