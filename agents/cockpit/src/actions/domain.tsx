import { useState } from "react";
import { ActionButton, Confirm } from "../parts/action";
import { SelectField } from "../parts/fields";
import { Words } from "../parts/layout";
import { formatDuration } from "../text/format";
import { useDomain, type Domain } from "../views/domain";

const MINUTES = [15, 60, 240, 1440];

function DisarmDialog({ name }: { name: string }) {
  const [ms, setMs] = useState("3600000");
  const choices = MINUTES.map((minutes): [string, string] => [String(minutes * 60_000), `After ${formatDuration(minutes * 60_000)}`]);
  return (
    <Confirm title={`Disarm ${name}?`} confirm="Disarm" isDanger action={{ do: "disarm", for_ms: ms ? Number(ms) : null }} done={`${name} is disarmed`}>
      <p>Wardom will only observe and report in this domain: no verdicts, no power-offs, and no guest of a failed host is restarted.</p>
      <p><Words text="Leases keep running, so a host that loses the state volume can still be reset with its guests. For work on the storage, use `wardomctl volume hold`." /></p>
      <SelectField label="Arm again" value={ms} onChange={setMs} choices={[...choices, ["", "Only when someone arms it"]]} />
    </Confirm>
  );
}

function ArmDialog({ name }: { name: string }) {
  const { hosts, disarmed } = useDomain().data ?? {};
  const troubled = hosts?.filter(({ state }) => !["alive", "maintenance", "left"].includes(state)) ?? [];
  return (
    <Confirm title={`Arm ${name}?`} confirm="Arm" ready={hosts !== undefined} action={{ do: "arm" }} done={`${name} is armed`}>
      <p>Wardom acts again on what it sees: it may power off hosts that have failed, and restarts their guests elsewhere.</p>
      {disarmed?.shutdown && <p role="alert">This ends the shutdown of the domain: hosts that are still on stay on, and the guests start. Do not arm while the hosts run on a UPS's battery.</p>}
      {troubled.length > 0 && <p role="alert">That may apply at once to {troubled.map((host) => `${host.name} (${host.state})`).join(", ")}.</p>}
    </Confirm>
  );
}

export function ArmButton({ domain: { domain: name, armed }, asRemedy }: { domain: Domain; asRemedy?: boolean }) {
  return armed
    ? <ActionButton label="Disarm" command="disarm" isDanger dialog={<DisarmDialog name={name} />} />
    : <ActionButton label="Arm" command="arm" variant="primary" dialog={<ArmDialog name={name} />} remedy={asRemedy ? { labels: ["Arm"], subject: name } : undefined} />;
}
