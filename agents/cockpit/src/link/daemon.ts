// The only module that talks to wardomd: one JSON line each way on its control socket, through
// Cockpit's bridge. The bridge runs as the logged-in user, or as root with administrative access.
import type { Commands } from "../views/interface";
import type { Rows } from "../views/rows";

export const SOCKET = "/run/wardom/wardomd.sock";
export const TIMEOUT_MS = 5000;
const MAX_ANSWER_BYTES = 64 << 20;

export type Command = keyof Commands;
export type Arguments<C extends Command> = Commands[C]["request"];
export type Request<C extends Command> = { do: C } & Arguments<C>;
// Only usePoll() sends stamps, and it replaces "unchanged" by the last answer.
type Whole<C extends Command> = Exclude<Commands[C]["reply"], { unchanged: boolean }>;
export type Reply<C extends Command> = C extends keyof Rows ? Omit<Whole<C>, keyof Rows[C]> & Rows[C] : Whole<C>;

/**
 * Why a request has no result.
 *  - `answer`: wardomd said no, in the words of `message`
 *  - `daemon`: its socket is not there, or closed without an answer
 *  - `access`: this user may not open the socket
 *  - `silence`: nothing came in time
 *  - `cockpit`: the connection to Cockpit on the host has ended
 */
export type Cause = "answer" | "daemon" | "access" | "silence" | "cockpit";

export class Failure extends Error {
  constructor(
    readonly kind: Cause,
    message: string,
    /** "role", "rate", "size" or "malformed", if wardomd refused to look at the request. */
    readonly refused?: string,
    /** wardomd's whole answer. */
    readonly answer?: Record<string, unknown>,
  ) {
    super(message);
  }
}

export function asFailure(thrown: unknown): Failure {
  if (thrown instanceof Failure) return thrown;
  return new Failure("answer", thrown instanceof Error ? thrown.message : String(thrown));
}

function closedBy(problem: string | undefined): Failure {
  switch (problem) {
    case "access-denied":
      return new Failure("access", `This user may not open ${SOCKET}.`);
    case undefined:
      return new Failure("daemon", "wardomd closed the connection without an answer.");
    case "not-found":
    case "internal-error":
      return new Failure("daemon", `Nothing listens on ${SOCKET}.`);
    default:
      return new Failure("cockpit", `The connection to Cockpit has ended (${problem}).`);
  }
}

function resultOf(line: string): unknown {
  let answer: unknown;
  try {
    answer = JSON.parse(line);
  } catch {
    answer = null;
  }
  if (typeof answer !== "object" || answer === null) throw new Failure("daemon", "wardomd's answer is not a JSON object.");
  const fields = answer as { ok?: boolean; result?: unknown; error?: string; refused?: string };
  if (fields.ok === true) return fields.result ?? null;
  throw new Failure("answer", fields.error ?? "wardomd gave no reason.", fields.refused, fields);
}

let clockOffsetMs = 0;
let asker: string | undefined;

/** The host's wall clock, by the last answer that told it. The browser's may be wrong. */
export function hostNow(): number {
  return Date.now() + clockOffsetMs;
}

/** Names the person behind root's requests, as wardomctl does under sudo. */
export function askAs(name: string): void {
  asker = name;
}

/** Otherwise Cockpit gives a silent host up within a minute, and covers the page with its own notice. */
export function outlastSilence(outlast: boolean): void {
  cockpit.transport.control("hint", { hint: "ignore_transport_health_check", data: outlast });
}

/** Resolves to the answer's `result`, or rejects with a Failure. */
export async function ask<C extends Command>(request: Request<C>, timeoutMs = TIMEOUT_MS): Promise<Reply<C>> {
  const line = await new Promise<string>((resolve, reject) => {
    const channel = cockpit.channel({ payload: "stream", unix: SOCKET, binary: true, superuser: "try" });
    const decoder = new TextDecoder();
    let text = "";
    let bytes = 0;
    const end = (outcome: string | Failure) => {
      clearTimeout(timer);
      if (typeof outcome === "string") resolve(outcome);
      else reject(outcome);
      channel.close();
    };
    const timer = setTimeout(() => end(new Failure("silence", `No answer within ${Math.round(timeoutMs / 1000)} s.`)), timeoutMs);
    channel.addEventListener("message", (_event, data) => {
      bytes += data.length;
      text += decoder.decode(data, { stream: true });
      if (bytes > MAX_ANSWER_BYTES) end(new Failure("answer", "wardomd's answer is larger than 64 MiB; ask for less."));
      else if (data.includes(10)) end(text);
    });
    channel.addEventListener("close", (_event, { problem }) => {
      clearTimeout(timer);
      reject(closedBy(problem));
    });
    channel.send(new TextEncoder().encode(`${JSON.stringify({ by: asker, ...request })}\n`));
  });
  const result = resultOf(line);
  const now = (result as { now_ms?: unknown } | null)?.now_ms;
  if (typeof now === "number") clockOffsetMs = now - Date.now();
  return result as Reply<C>;
}
