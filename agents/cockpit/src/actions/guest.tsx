import { useState } from "react";
import type { Request } from "../link/daemon";
import { ActionButton, Confirm } from "../parts/action";
import { CheckField, SelectField } from "../parts/fields";
import { distinctName, type Domain, type Guest } from "../views/domain";
import { MigrateDialog } from "./migrate";
import { told } from "./outcome";

// As wardomctl's defaults.
const START_MS = 300_000;
const SHUTDOWN_MS = 120_000;
const AFTER_SHUTDOWN_MS = 180_000;
const FOR_THE_ANSWER_MS = 20_000;
/** Of a start or a stop. */
export const LONGEST_MS = Math.max(START_MS, SHUTDOWN_MS + AFTER_SHUTDOWN_MS) + FOR_THE_ANSWER_MS;

export const isOff = ({ state, wanted }: Guest) => state === "stopped" || (wanted === "stopped" && state === "lost");
export const canStop = (guest: Guest) => !isOff(guest) || guest.wanted === "running";
export const canMigrate = ({ state }: Guest) => ["running", "paused", "migrating"].includes(state);

export const startRequest = ({ uuid }: Guest, on: string): Request<"guest-power-on"> => ({ do: "guest-power-on", guest: uuid, on, patience_ms: START_MS });

export function stopRequest({ uuid }: Guest, force: boolean): Request<"guest-power-off"> {
  const shutdownMs = force ? 0 : SHUTDOWN_MS;
  return { do: "guest-power-off", guest: uuid, shutdown_ms: shutdownMs, patience_ms: shutdownMs + AFTER_SHUTDOWN_MS };
}

function StartDialog({ guest, hosts, retry }: { guest: Guest; hosts: string[]; retry?: boolean }) {
  const [on, setOn] = useState("");
  const verb = retry ? "Retry" : "Start";
  return (
    <Confirm title={`${verb} ${guest.name}?`} confirm={verb} guest={guest} waitMs={START_MS} timeoutMs={START_MS + FOR_THE_ANSWER_MS}
      action={{ ...startRequest(guest, on), do: retry ? "guest-retry" : "guest-power-on" }}
      done={(outcome) => told(outcome.host ? `${guest.name} runs on ${outcome.host}` : `${guest.name} stays off`)(outcome)}>
      {retry
        ? <p>Its failures are forgotten, and it starts now. If an I/O error has paused it, it is killed first.</p>
        : <p>It starts, and Wardom keeps it running.</p>}
      <p>If its last host is silent, the start waits up to 5 minutes for the proof that this host is dead.</p>
      <SelectField label="Host" value={on} onChange={setOn} choices={[["", "Its own host, or else the best one"], ...hosts]} />
    </Confirm>
  );
}

function StopDialog({ guest }: { guest: Guest }) {
  const [force, setForce] = useState(false);
  const shutdownMs = force ? 0 : SHUTDOWN_MS;
  return (
    <Confirm title={`Stop ${guest.name}?`} confirm="Stop" guest={guest} isDanger waitMs={shutdownMs + AFTER_SHUTDOWN_MS} timeoutMs={shutdownMs + AFTER_SHUTDOWN_MS + FOR_THE_ANSWER_MS}
      action={stopRequest(guest, force)} done={told(`${guest.name} is off`)}>
      <p>
        {force ? "It is killed at once." : "It is asked to shut down, and killed if it has not done so after 2 minutes."} It stays
        protected, and off until someone starts it.
      </p>
      <CheckField label="Kill it at once" help="Like pulling its plug: data that it has not written is lost." value={force} onChange={setForce} />
    </Confirm>
  );
}

const RETRIABLE = ["down", "refused", "crashed", "hung", "paused-ioerror", "lost", "yielded"];

/** The actions that fit the guest's state. `inRow`: for a table, so small and named after the guest. `remedies`: only those with these labels. */
export function GuestActions({ guest: recorded, domain, inRow, remedies }: { guest: Guest; domain: Domain; inRow?: boolean; remedies?: string[] }) {
  const guest = { ...recorded, name: distinctName(recorded, domain.guests) };
  const { name, uuid, state } = guest;
  const hosts = domain.hosts.filter((host) => host.state === "alive").map((host) => host.name);
  const button = (label: string) => ({ label, name: inRow ? `${label} ${name}` : undefined, small: inRow, remedy: remedies && { labels: remedies, subject: name } });
  const disabled = guest.manager === "pacemaker" ? `Pacemaker manages ${name}; use pcs or crm.` : undefined;
  const migrating = domain.migrations.some((migration) => migration.uuid === uuid);
  const off = isOff(guest);
  return (
    <>
      {off && <ActionButton {...button("Start")} command="guest-power-on" disabled={disabled} dialog={<StartDialog guest={guest} hosts={hosts} />} />}
      {!off && RETRIABLE.includes(state) && (
        <ActionButton {...button("Retry")} command="guest-retry" disabled={disabled} dialog={<StartDialog guest={guest} hosts={hosts} retry />} />
      )}
      {canMigrate(guest) && (
        <ActionButton {...button("Migrate")} command="migration-request" dialog={<MigrateDialog guest={guest} hosts={hosts} />}
          disabled={disabled ?? (migrating ? `${name} is migrating already.` : undefined)} />
      )}
      {canStop(guest) && <ActionButton {...button("Stop")} command="guest-power-off" disabled={disabled} dialog={<StopDialog guest={guest} />} />}
      {!inRow && (
        <ActionButton label="Unprotect" command="guest-unprotect" isDanger dialog={
          <Confirm title={`Unprotect ${name}?`} confirm="Unprotect" guest={guest} isDanger action={{ do: "guest-unprotect", guest: uuid }} done={told(`${name} is no longer protected`)}>
            <p>It is neither stopped nor started, but Wardom no longer restarts it when it or its host fails. Its rules are forgotten.</p>
          </Confirm>
        } />
      )}
    </>
  );
}
