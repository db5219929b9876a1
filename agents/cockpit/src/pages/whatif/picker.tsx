import { Button, Checkbox, SearchInput } from "@patternfly/react-core";
import { useState } from "react";
import { Empty } from "../../parts/view";
import { count } from "../../text/format";
import { filterRows } from "../../text/rows";
import "./picker.css";

const FILTER_FROM_HOSTS = 13;

interface Props {
  hosts: { name: string; state: string; guests: number }[];
  chosen: string[];
  onChange: (chosen: string[]) => void;
}

export function HostPicker({ hosts, chosen, onChange }: Props) {
  const [filter, setFilter] = useState("");
  const shown = filterRows(hosts, filter, ({ name }) => name);
  const add = (names: string[]) => onChange([...new Set([...chosen, ...names])]);
  return (
    <div className="wd-stack">
      {hosts.length >= FILTER_FROM_HOSTS && (
        <div className="wd-row">
          <SearchInput className="wd-filter" aria-label="Filter hosts" placeholder="Filter" value={filter}
            onChange={(_event, text) => setFilter(text)} onClear={() => setFilter("")} />
          {filter !== "" && shown.length > 0 && (
            <Button variant="link" onClick={() => add(shown.map(({ name }) => name))}>Choose {count(shown.length, "matching host")}</Button>
          )}
        </div>
      )}
      {shown.length === 0 && <Empty>No host matches the filter.</Empty>}
      <div className="wd-picker" role="group" aria-label="Hosts that fail">
        {shown.map(({ name, state, guests }) => (
          <Checkbox key={name} id={`wd-fail-${encodeURIComponent(name)}`} label={<bdi>{name}</bdi>} isChecked={chosen.includes(name)}
            description={count(guests, "guest") + (state === "alive" ? "" : `, ${state}`)}
            onChange={(_event, checked) => (checked ? add([name]) : onChange(chosen.filter((other) => other !== name)))} />
        ))}
      </div>
    </div>
  );
}
