// Labelled fields for dialogs.
import {
  Checkbox, FormGroup, FormHelperText, FormSelect, FormSelectOption, HelperText, HelperTextItem, SearchInput, TextInput,
} from "@patternfly/react-core";
import { useId, useState } from "react";
import { filterRows } from "../text/rows";

interface Field<T> {
  label: string;
  help?: string;
  value: T;
  onChange: (value: T) => void;
}

function Help({ id, text, isError }: { id: string; text?: string; isError?: boolean }) {
  if (!text) return null;
  return <FormHelperText><HelperText id={id}><HelperTextItem variant={isError ? "error" : "default"}>{text}</HelperTextItem></HelperText></FormHelperText>;
}

export function TextField({ label, help, error, value, onChange }: Field<string> & { error?: string }) {
  const id = useId();
  return (
    <FormGroup label={label} fieldId={id}>
      <TextInput id={id} value={value} maxLength={1000} autoComplete="off" validated={error ? "error" : "default"}
        aria-describedby={`${id}-help`} onChange={(_event, text) => onChange(text)} />
      <Help id={`${id}-help`} text={error ?? help} isError={error !== undefined} />
    </FormGroup>
  );
}

export type Choice = string | [value: string, label: string];

export function SelectField({ label, help, value, onChange, choices }: Field<string> & { choices: readonly Choice[] }) {
  const id = useId();
  return (
    <FormGroup label={label} fieldId={id}>
      <FormSelect id={id} value={value} aria-describedby={`${id}-help`} onChange={(_event, chosen) => onChange(chosen)}>
        {choices.map((choice) => {
          const [key, text] = typeof choice === "string" ? [choice, choice] : choice;
          return <FormSelectOption key={key} value={key} label={text} />;
        })}
      </FormSelect>
      <Help id={`${id}-help`} text={help} />
    </FormGroup>
  );
}

export function CheckField({ label, help, value, onChange }: Field<boolean>) {
  return <Checkbox id={useId()} label={label} description={help} isChecked={value} onChange={(_event, checked) => onChange(checked)} />;
}

const MAX_BOXES = 24;

/** Some of many names. Those that are chosen are always shown. */
export function NamesField({ label, help, value, onChange, names, labelOf = String }: Field<string[]> & { names: string[]; labelOf?: (name: string) => string }) {
  const id = useId();
  const [filter, setFilter] = useState("");
  const found = filterRows(names, filter, labelOf);
  const shown = new Set([...found.slice(0, MAX_BOXES), ...value]);
  return (
    <FormGroup label={label} role="group" fieldId={id}>
      {names.length > MAX_BOXES && (
        <SearchInput aria-label={`Filter ${label}`} placeholder={`Filter ${names.length} names`} value={filter}
          onKeyDown={(event) => event.key === "Enter" && event.preventDefault()}
          onChange={(_event, text) => setFilter(text)} onClear={() => setFilter("")} />
      )}
      <div className="wd-row">
        {[...shown].map((name) => (
          <CheckField key={name} label={labelOf(name)} value={value.includes(name)}
            onChange={(checked) => onChange(checked ? [...value, name] : value.filter((other) => other !== name))} />
        ))}
        {found.length > MAX_BOXES && <span className="wd-quiet">and {found.length - MAX_BOXES} more</span>}
        {shown.size === 0 && <span className="wd-quiet">none to choose from</span>}
      </div>
      <Help id={`${id}-help`} text={help} />
    </FormGroup>
  );
}
