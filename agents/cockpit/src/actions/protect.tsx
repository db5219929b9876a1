import { useState } from "react";
import { usePoll, type Poll } from "../link/poll";
import { useSession } from "../link/session";
import { ActionButton, Confirm } from "../parts/action";
import { CheckField, SelectField, type Choice } from "../parts/fields";
import { Empty, View } from "../parts/view";
import { compare } from "../text/rows";
import { distinctName, type Domain } from "../views/domain";
import type { UnprotectedGuests } from "../views/interface";
import { Findings, told } from "./outcome";

// Other hosts are asked, and their libvirt.
const SEARCH_TIMEOUT_MS = 30_000;

const NOT_WAIVABLE = "disk-conflict";

export function useUnprotected(everyMs = 0, cue?: string): Poll<UnprotectedGuests> {
  return usePoll({ do: "guest-list-unprotected" }, everyMs, SEARCH_TIMEOUT_MS, { cue });
}

function ProtectDialog({ hosts, preset }: { hosts: string[]; preset?: string }) {
  const list = useUnprotected();
  const [chosen, setChosen] = useState<string>();
  const [on, setOn] = useState("");
  const [waive, setWaive] = useState<string[]>([]);
  const guests = [...(list.data?.guests ?? [])].sort((a, b) => compare(a.name, b.name));
  // Never another guest than the one that was asked for, nor one of several with its name.
  const meant = guests.filter(({ uuid, name }) => (chosen === undefined ? preset === undefined || name === preset : uuid === chosen));
  const guest = meant.length === 1 || preset === undefined ? meant[0] : undefined;
  const choices = guests.map((one): Choice => [one.uuid, distinctName(one, guests)]);
  const mayWaive = ["admin", "root"].includes(useSession().identity?.role ?? "");
  const check = usePoll(guest ? { do: "guest-check", guest: guest.uuid, on } : null, 0, SEARCH_TIMEOUT_MS);
  const anew = (set: (value: string) => void) => (value: string) => {
    set(value);
    setWaive([]);
  };
  return (
    <Confirm title="Protect a guest?" confirm="Protect" ready={check.data?.refusals.every(({ id }) => waive.includes(id)) ?? false}
      action={{ do: "guest-protect", guest: guest?.uuid, on, waive }} done={told(`${guest?.name} is protected`)}>
      <p>Wardom records its definition, and restarts it on another host when its own host dies.</p>
      <View poll={list}>
        {({ silent }) => (
          <>
            {preset !== undefined && chosen === undefined && meant.length === 0 && <p>No unprotected guest is called {preset}.</p>}
            {guests.length > 0 ? (
              <div className="wd-fields">
                <SelectField label="Guest" value={guest?.uuid ?? ""} onChange={anew(setChosen)} choices={guest ? choices : [["", "Choose one"], ...choices]} />
                <SelectField label="By its definition on" value={on} onChange={anew(setOn)} choices={[["", "The host that has it"], ...hosts]} />
              </div>
            ) : <Empty>No unprotected guest was found.</Empty>}
            {silent.length > 0 && <p className="wd-quiet">Not asked: {silent.join(", ")}</p>}
          </>
        )}
      </View>
      {guest && (
        <View poll={check}>
          {({ refusals, remarks }) => (
            <>
              {refusals.length === 0 && <p>Nothing ties {guest.name} to its host.</p>}
              {refusals.map((refusal, index) => (
                <div key={index}>
                  <Findings findings={[refusal]} variant="danger" />
                  {mayWaive && refusal.id !== NOT_WAIVABLE && (
                    <CheckField label={`Waive ${refusal.id}`} value={waive.includes(refusal.id)}
                      help="On another host the guest may then fail to start, or start with other data."
                      onChange={(checked) => setWaive(checked ? [...waive, refusal.id] : waive.filter((id) => id !== refusal.id))} />
                  )}
                </div>
              ))}
              {!mayWaive && refusals.some(({ id }) => id !== NOT_WAIVABLE) && <p>A waiver needs the role admin.</p>}
              <Findings findings={remarks} variant="info" />
            </>
          )}
        </View>
      )}
    </Confirm>
  );
}

/** `name`: for one in a table. */
export function ProtectButton({ domain, preset, name }: { domain: Domain; preset?: string; name?: string }) {
  return (
    <ActionButton label={name ? "Protect" : "Protect a guest"} name={name} small={name !== undefined} command="guest-protect"
      dialog={<ProtectDialog hosts={domain.hosts.map((host) => host.name)} preset={preset} />} />
  );
}
