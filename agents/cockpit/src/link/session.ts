// Whether wardomd answers, and who it takes the user for. Asked again and again, since a host
// that loses power closes no connection, and administrative access can be turned on at any time.
import { Store, useStore } from "../store";
import type { Identity } from "../views/interface";
import { ask, askAs, asFailure, outlastSilence, type Command, type Failure } from "./daemon";

const EVERY_MS = 2000;

export interface Session {
  /** The last that was known; undefined before the first answer. */
  identity?: Identity;
  /** Set while wardomd does not answer. */
  lost?: { failure: Failure; lastAnswerMs?: number };
}

export const session = new Store<Session>({});
let lastAnswerMs: number | undefined;
let asking = false;
let login: string | undefined;

/** Asks at once, unless a question is under way. */
export async function checkLink(): Promise<void> {
  if (asking) return;
  asking = true;
  try {
    const next = { identity: await ask({ do: "whoami" }) };
    lastAnswerMs = Date.now();
    const { user } = next.identity;
    askAs(login === undefined || login === user ? user : `${login} as ${user}`);
    if (JSON.stringify(next) !== JSON.stringify(session.get())) session.set(next);
  } catch (thrown) {
    const failure = asFailure(thrown);
    if (failure.refused !== "rate") session.set({ identity: session.get().identity, lost: { failure, lastAnswerMs } });
  } finally {
    asking = false;
  }
}

export function watchLink(): void {
  const check = () => {
    if (!cockpit.hidden) void checkLink();
  };
  void cockpit.user().then(({ name }) => (login = name));
  session.subscribe(() => outlastSilence(session.get().lost?.failure.kind === "silence"));
  setInterval(check, EVERY_MS);
  cockpit.addEventListener("visibilitychange", check);
  void checkLink();
}

export function useSession(): Session {
  return useStore(session);
}

/** Why the user cannot ask for `command` now; undefined if they can. wardomd checks it again. */
export function obstacle({ identity, lost }: Session, command: Command): string | undefined {
  if (lost || !identity) return "wardomd does not answer.";
  if (identity.may.includes(command)) return undefined;
  return `${identity.user} has the role ${identity.role}, which does not allow this. Ask for a higher role, or turn on administrative access.`;
}
