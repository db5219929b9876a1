// The result of `health`, and what the page derives from it.

import type { HealthFinding as Finding, HealthOfHost as HostHealth } from "../../views/interface";

export type { Finding, HostHealth };
export type { Health, HealthSourceState as Source } from "../../views/interface";

const GRAVITY = ["healthy", "unknown", "watch", "quarantined", "evacuating"];

export const gravityOf = (state: string) => GRAVITY.indexOf(state);

export function needsAttention(host: HostHealth): boolean {
  const worst = Math.max(gravityOf(host.state), gravityOf(host.reported));
  return worst >= gravityOf("watch") || host.findings.length > 0 || host.latched || host.probation;
}

export function worstFirst(hosts: HostHealth[]): HostHealth[] {
  return [...hosts].sort(
    (a, b) =>
      gravityOf(b.state) - gravityOf(a.state) ||
      gravityOf(b.reported) - gravityOf(a.reported) ||
      a.name.localeCompare(b.name, "en", { numeric: true }),
  );
}

const REMEDIES = new Map(Object.entries({
  power: "Check the supply's cable and feed; replace it if they are in order.",
  fan: "Check the fan, and replace it if it does not turn freely.",
  temperature: "Check the fans, the airflow and the room's cooling.",
  voltage: "Check the supplies and the board; the BMC's event log has details.",
  memory: "Replace the module.",
  pcie: "Reseat or replace the card.",
  cpu: "Check the kernel's log and the BMC's event log for the processor's errors.",
  disk: "Check the drive with smartctl, and replace it if it is damaged.",
  filesystem: "Free space on the file system, or repair it if it has errors.",
  network: "Check the cable, the transceiver and the switch port.",
  storage: "Check the shared storage and this host's paths to it.",
  load: "Migrate guests to other hosts.",
  service: "Check the service with systemctl and in the journal.",
  bmc: "Check the BMC's network and account, or reset the BMC.",
}));

export function remedyFor({ component, latched }: Pick<Finding, "component" | "latched">): string {
  const remedy = REMEDIES.get(component) ?? "Look at the BMC's event log and the host's journal.";
  return latched ? `${remedy} Then clear the host: this finding does not end by itself.` : remedy;
}
