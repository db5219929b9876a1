import { useState } from "react";
import type { Reply, Request } from "../link/daemon";
import { usePoll } from "../link/poll";
import { Confirm } from "../parts/action";
import { CheckField, SelectField } from "../parts/fields";
import { Facts } from "../parts/layout";
import { StateLabel } from "../parts/state";
import { View } from "../parts/view";
import { formatBytes, formatDuration } from "../text/format";
import { useDomain, type Guest } from "../views/domain";
import type { MigrationDryRun } from "../views/interface";
import { Findings, told } from "./outcome";

// A dry run measures the guest's dirty rate and the link.
const DRY_RUN_TIMEOUT_MS = 60_000;

function estimateText(plan: MigrationDryRun) {
  if (plan.estimate_s === null) return "unknown: it would not converge";
  const doubt = plan.estimate_unsure ? `; unsure, since ${plan.estimate_unsure}` : "";
  return `about ${formatDuration(plan.estimate_s * 1000)}${doubt}`;
}

function DryRun({ plan }: { plan: Reply<"migration-request"> }) {
  if (!("refusals" in plan)) return <p>It is on {plan.to} already.</p>;
  return (
    <>
      {plan.to === null ? <StateLabel state="It cannot migrate" tone="bad" /> : (
        <Facts facts={[
          ["Route", `from ${plan.from} to ${plan.to}${plan.why_to ? `: ${plan.why_to}` : ""}`],
          ["Time", estimateText(plan)],
          ["Method", `${plan.mode}${plan.throttle_percent ? `, slowing the guest by up to ${plan.throttle_percent} %` : ""}`],
          ["Pause", plan.max_pause_ms !== null && `at most ${formatDuration(plan.max_pause_ms)}`],
          ["Memory to copy", formatBytes(plan.used_bytes)],
          ["Disks to copy", plan.copy_disks.length > 0 && `${plan.copy_disks.join(", ")}: ${formatBytes(plan.disk_bytes)}`],
          ["Link", `${plan.link}, ${formatBytes(plan.bytes_per_second)}/s, ${plan.encrypted ? "encrypted" : "not encrypted"}`],
        ]} />
      )}
      <Findings findings={plan.refusals} variant="danger" />
      {plan.to === null && <Findings findings={plan.excluded} variant="warning" />}
      <Findings findings={plan.remarks} variant="info" />
    </>
  );
}

export function MigrateDialog({ guest, hosts }: { guest: Guest; hosts: string[] }) {
  const [to, setTo] = useState("");
  const [copy, setCopy] = useState(false);
  const request: Request<"migration-request"> = { do: "migration-request", guest: guest.uuid, copy_storage: copy, timeout_ms: "auto" };
  const plan = usePoll({ ...request, to: to || null, dry_run: true }, 0, DRY_RUN_TIMEOUT_MS);
  const target = plan.data && "refusals" in plan.data ? plan.data.to : undefined;
  const owner = useDomain().data?.guests.find(({ uuid }) => uuid === guest.uuid)?.owner;
  const outdated = owner === undefined || owner === guest.owner ? undefined : `${guest.name} is no longer on ${guest.owner}.`;
  return (
    <Confirm title={`Migrate ${guest.name}?`} confirm="Migrate" guest={guest} ready={Boolean(target)} action={{ ...request, to: target, detach: true }}
      outdated={outdated} done={told(`The migration of ${guest.name} to ${target} is accepted`)}>
      <p>It keeps running while its memory is copied, and pauses briefly at the switch.</p>
      <SelectField label="Target host" value={to} onChange={setTo} choices={[["", "The best host"], ...hosts.filter((host) => host !== guest.owner)]} />
      <CheckField label="Copy disks that are not shared" value={copy} onChange={setCopy} />
      <div role="status" aria-label="Dry run"><View poll={plan}>{(answer) => <DryRun plan={answer} />}</View></div>
    </Confirm>
  );
}
