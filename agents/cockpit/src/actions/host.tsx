import { Alert } from "@patternfly/react-core";
import { useState } from "react";
import { usePoll } from "../link/poll";
import { ActionButton, Confirm } from "../parts/action";
import { CheckField } from "../parts/fields";
import { Facts, Words } from "../parts/layout";
import { StateLabel } from "../parts/state";
import { View } from "../parts/view";
import { formatDuration } from "../text/format";
import { useDomain, type Host } from "../views/domain";
import { Placement, told } from "./outcome";
import { useUnprotected } from "./protect";

function BeginMaintenance({ name }: { name: string }) {
  const [restart, setRestart] = useState(false);
  const staying = useUnprotected().data?.running.filter(({ host }) => host === name) ?? [];
  return (
    <Confirm title={`Start maintenance of ${name}?`} confirm="Start maintenance" done={told(`${name} is in maintenance`)}
      action={{ do: "host-maintenance", host: name, change: restart ? "restart" : "on" }}>
      <p>Its guests migrate away live, and it gets no new ones. As things stand, they would be placed like this:</p>
      <Placement host={name} />
      {staying.length > 0 && (
        <Alert isInline isPlain variant="warning" component="p" title={`Not protected, so left running on it: ${staying.map((guest) => guest.name).join(", ")}`} />
      )}
      <CheckField label="Restart guests that cannot migrate" help="They are shut down, and started on another host." value={restart} onChange={setRestart} />
    </Confirm>
  );
}

function EndMaintenance({ name }: { name: string }) {
  const [back, setBack] = useState(false);
  return (
    <Confirm title={`End maintenance of ${name}?`} confirm="End maintenance" done={told(`${name} is in service again`)}
      action={{ do: "host-maintenance", host: name, change: back ? "return" : "off" }}>
      <p>It takes guests again.</p>
      <CheckField label="Bring its guests back" help="Those that left for the maintenance migrate back live, within the time windows for migrations." value={back} onChange={setBack} />
    </Confirm>
  );
}

/** Why a host in this state is not to be confirmed dead. */
function certainty({ name, state }: Host): string | undefined {
  return ["alive", "maintenance", "dead"].includes(state) ? `${name} is known to be ${state === "dead" ? "dead" : "alive"}.` : undefined;
}

// Asked once, so that the boot that is confirmed is the one that was shown.
function ConfirmDead({ name }: { name: string }) {
  const poll = usePoll({ do: "host-show", host: name }, 0);
  const incarnation = poll.data?.incarnation ?? undefined;
  const live = useDomain().data?.hosts.find((host) => host.name === name);
  return (
    <Confirm title={`Confirm that ${name} is dead?`} confirm="Confirm dead" isDanger typed={name} ready={Boolean(incarnation)}
      outdated={live && certainty(live)} action={{ do: "host-confirm-dead", host: name, incarnation }} done={`${name} is recorded as dead`}>
      <Alert isInline variant="warning" component="p" title={`Go and see that ${name} is off`}>
        Its guests are then started on other hosts. If it still runs, two machines write to the same disks.
      </Alert>
      <View poll={poll}>
        {(host) => (
          <Facts facts={[
            ["State", <><StateLabel state={host.state} /> <Words text={host.because} /></>],
            ["Power", host.power ?? "unknown"],
            ["Last seen", host.last_seen_ms === null ? "never" : `${formatDuration(host.last_seen_ms)} ago`],
            ["Waiting for", host.proof],
            ["Incarnation", host.incarnation ?? "none is known, so there is nothing to confirm"],
          ]} />
        )}
      </View>
      <Placement host={name} />
    </Confirm>
  );
}

export function ClearHealth({ name }: { name: string }) {
  return (
    <Confirm title={`Clear the health of ${name}?`} confirm="Clear" action={{ do: "host-clear", host: name }} done={told(`${name} is cleared`)}>
      <p>This says that it is repaired: its lasting findings and its probation end. A fault that is still there is found again.</p>
      <p>Once it is healthy, it is given guests again, and those that were evacuated come back.</p>
    </Confirm>
  );
}

// wardomd answers a power-off once it has proof, and gives up after a minute.
const POWER_TIMEOUT_MS = 70_000;

function PowerOff({ host: { name, state } }: { host: Host }) {
  const [force, setForce] = useState(false);
  const inService = !["maintenance", "dead"].includes(state);
  return (
    <Confirm title={`Power off ${name}?`} confirm="Power off" isDanger typed={name} ready={force || !inService} timeoutMs={POWER_TIMEOUT_MS}
      action={{ do: "host-power", host: name, change: "off", force }} done={told(`${name} is off`)}>
      <p>Its BMC or its outlets cut the power, without a shutdown. Whatever runs there ends.</p>
      {inService && (
        <>
          <Alert isInline variant="warning" component="p" title={`${name} is not in maintenance; start that first, and its guests leave live`} />
          <Placement host={name} />
          <CheckField label="Power it off all the same" help="Its guests lose their memory, and restart on other hosts." value={force} onChange={setForce} />
        </>
      )}
    </Confirm>
  );
}

function PowerOn({ name }: { name: string }) {
  return (
    <Confirm title={`Power on ${name}?`} confirm="Power on" timeoutMs={POWER_TIMEOUT_MS} action={{ do: "host-power", host: name, change: "on" }} done={`${name} is being powered on`}>
      <p>It boots, and rejoins without its old guests. To keep new ones away from it, start its maintenance first.</p>
    </Confirm>
  );
}

/** `self`: the host that serves this console. `remedies`: only the buttons with these labels. */
export function HostActions({ host, self, remedies }: { host: Host; self: string; remedies?: string[] }) {
  const { name } = host;
  const remedy = remedies && { labels: remedies, subject: name };
  const cannotSwitch = name === self ? `${name} serves this console; use that of another host.` : undefined;
  const mayBeOff = host.power === "off" || (host.power === null && ["dead", "left", "unknown"].includes(host.state));
  return (
    <>
      {host.maintenance?.on
        ? <ActionButton label="End maintenance" command="host-maintenance" variant="primary" remedy={remedy} dialog={<EndMaintenance name={name} />} />
        : <ActionButton label="Start maintenance" command="host-maintenance" remedy={remedy} dialog={<BeginMaintenance name={name} />} />}
      <ActionButton label="Clear health" command="host-clear" remedy={remedy} dialog={<ClearHealth name={name} />} />
      {mayBeOff
        ? <ActionButton label="Power on" command="host-power" remedy={remedy} dialog={<PowerOn name={name} />} disabled={cannotSwitch} />
        : <ActionButton label="Power off" command="host-power" isDanger remedy={remedy} dialog={<PowerOff host={host} />} disabled={cannotSwitch} />}
      <ActionButton label="Confirm dead" command="host-confirm-dead" isDanger remedy={remedy} dialog={<ConfirmDead name={name} />} disabled={certainty(host)} />
    </>
  );
}
