// One action on several guests.
import { useRef, useState } from "react";
import { ask, asFailure, type Request } from "../link/daemon";
import { untilReady, USUAL_WAIT_MS } from "../link/not-yet";
import { errorOf, formOf, RULES, ruleText, valueOf, type Rule } from "../pages/guest/rule-changes";
import { RuleField } from "../pages/guest/rule-field";
import { ActionButton, Confirm } from "../parts/action";
import { SelectField } from "../parts/fields";
import { GuestLinks } from "../parts/links";
import { count } from "../text/format";
import { distinctName, type Domain, type Guest } from "../views/domain";
import { SETTINGS } from "../views/interface";
import { canMigrate, canStop, isOff, LONGEST_MS, startRequest, stopRequest } from "./guest";

const AT_ONCE = 4;

interface Kind {
  verb: string;
  command: "guest-power-on" | "migration-request" | "guest-power-off";
  fits: (guest: Guest) => boolean;
  request: (guest: Guest, host: string) => Request<Kind["command"]>;
  effect: string;
  done: string;
  takesHost?: boolean;
}

const KINDS: Kind[] = [
  {
    verb: "Start", command: "guest-power-on", fits: isOff, request: startRequest, takesHost: true,
    effect: "They start, and Wardom keeps them running.", done: "Started",
  },
  {
    verb: "Migrate", command: "migration-request", fits: canMigrate, takesHost: true,
    request: ({ uuid }, to): Request<"migration-request"> => ({ do: "migration-request", guest: uuid, to: to || null, timeout_ms: "auto", detach: true }),
    effect: "They are queued, and keep running while their memory is copied.", done: "Queued the migration of",
  },
  {
    verb: "Stop", command: "guest-power-off", fits: canStop, request: (guest) => stopRequest(guest, false),
    effect: "Each is asked to shut down, and killed if it has not done so after 2 minutes. They stay off until someone starts them.", done: "Stopped",
  },
];

/** Makes the request for each guest. A second try leaves out those for which the same `task` has succeeded. */
function useForEach(guests: Guest[], task: string, requestOf: (guest: Guest) => Request<Kind["command"] | "guest-set">): () => Promise<void> {
  const done = useRef({ task, succeeded: new Set<string>() });
  return async () => {
    if (done.current.task !== task) done.current = { task, succeeded: new Set() };
    const { succeeded } = done.current;
    const waiting = guests.filter(({ uuid }) => !succeeded.has(uuid));
    const failures: string[] = [];
    const work = async () => {
      for (let guest = waiting.shift(); guest; guest = waiting.shift()) {
        const request = requestOf(guest);
        try {
          await untilReady(() => ask(request, LONGEST_MS), USUAL_WAIT_MS, () => undefined);
          succeeded.add(guest.uuid);
        } catch (thrown) {
          failures.push(`${guest.name}: ${asFailure(thrown).message}`);
        }
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    if (failures.length > 0) throw new Error([`${succeeded.size} of ${guests.length} are done.`, ...failures].join("\n"));
  };
}

function SeveralDialog({ kind, guests, hosts }: { kind: Kind; guests: Guest[]; hosts: string[] }) {
  const [host, setHost] = useState("");
  const run = useForEach(guests, kind.verb, (guest) => kind.request(guest, host));
  const many = count(guests.length, "guest");
  return (
    <Confirm title={`${kind.verb} ${many}?`} confirm={kind.verb} isDanger={!kind.takesHost} action={run} done={`${kind.done} ${many}`}>
      <p><GuestLinks names={guests.map(({ name }) => name)} /></p>
      <p>{kind.effect} Keep the console open until this dialog closes.</p>
      {kind.takesHost && <SelectField label="Host" value={host} onChange={setHost} choices={[["", "The best host for each"], ...hosts]} />}
    </Confirm>
  );
}

function RuleDialog({ guests, domain }: { guests: Guest[]; domain: Domain }) {
  const [rule, setRule] = useState<Rule>("apart");
  const [form, setForm] = useState(formOf({}));
  const setting = { [rule]: valueOf(form, rule) };
  const run = useForEach(guests, JSON.stringify(setting), ({ uuid }) => ({ do: "guest-set", guest: uuid, ...setting }));
  const many = count(guests.length, "guest");
  const error = errorOf(form, rule);
  return (
    <Confirm title={`Set a rule for ${many}?`} confirm="Save" ready={!error} action={run} done={`The rule is saved for ${many}`}>
      <p><GuestLinks names={guests.map(({ name }) => name)} /></p>
      <SelectField label="Rule" value={rule} onChange={(chosen) => setRule(chosen as Rule)} choices={RULES.map((one) => [one, SETTINGS[one].title])} />
      <RuleField rule={rule} form={form} onChange={setForm} domain={domain} own={guests.map(({ uuid }) => uuid)} />
      {!error && <p role="status">{SETTINGS[rule].title} becomes {ruleText(valueOf(form, rule))} for each, whatever it is now. Their other rules stay.</p>}
    </Confirm>
  );
}

/** Each button acts on those of the chosen guests whose state allows it. */
export function SeveralActions({ chosen, domain }: { chosen: Guest[]; domain: Domain }) {
  const hosts = domain.hosts.filter(({ state }) => state === "alive").map(({ name }) => name);
  const managed = chosen.filter(({ manager }) => manager !== "pacemaker").map((guest) => ({ ...guest, name: distinctName(guest, domain.guests) }));
  const actions = KINDS.map((kind) => {
    const guests = managed.filter(kind.fits);
    return guests.length > 0 && (
      <ActionButton key={kind.verb} small label={`${kind.verb} ${count(guests.length, "guest")}`} command={kind.command}
        dialog={<SeveralDialog kind={kind} guests={guests} hosts={hosts} />} />
    );
  });
  return (
    <>
      {actions}
      {managed.length > 0 && (
        <ActionButton small label={`Set a rule for ${count(managed.length, "guest")}`} command="guest-set" dialog={<RuleDialog guests={managed} domain={domain} />} />
      )}
    </>
  );
}
