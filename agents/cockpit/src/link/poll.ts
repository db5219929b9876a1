import { useCallback, useEffect, useRef, useState } from "react";
import { Store } from "../store";
import { ask, asFailure, TIMEOUT_MS, type Arguments, type Command, type Failure, type Reply, type Request } from "./daemon";
import { isNotYet } from "./not-yet";
import { checkLink, useSession } from "./session";
import { renewed, stampOf } from "./stamps";

export interface Poll<T> {
  /** The current answer. Undefined while there is none, also when the last one has grown old. */
  data?: T;
  error?: Failure;
  /** The last answer, however old. Never to be shown: it lets <View> keep its children's state. */
  held?: T;
  refresh: () => void;
}

const changes = new Store(0);

/** Makes every repeating poll ask at once. */
export function refreshAll(): void {
  changes.set(changes.get() + 1);
}

interface Pace<C extends Command> {
  /** The wait after an answer, where it depends on that answer. */
  waitMs?: (answer: Reply<C>) => number;
  /** Fields that differ each time, such as the end of a period. */
  fields?: () => Arguments<C>;
  /** It asks at once when this changes. */
  cue?: string;
}

/**
 * Asks `request`, and again `everyMs` after each answer; with `everyMs` 0 only once and on
 * refresh(). Pauses while the page is hidden or wardomd is gone. A null request asks nothing.
 */
export function usePoll<C extends Command>(request: Request<C> | null, everyMs: number, timeoutMs = TIMEOUT_MS, pace: Pace<C> = {}): Poll<Reply<C>> {
  const key = request && JSON.stringify(request);
  const { lost, identity } = useSession();
  const gone = lost !== undefined;
  const role = identity?.role;
  const [state, setState] = useState<{ key: string; held?: Reply<C>; old?: boolean; error?: Failure }>();
  const askNow = useRef<() => void>(undefined);
  const latestPace = useRef(pace);
  useEffect(() => {
    const cued = latestPace.current.cue !== pace.cue;
    latestPace.current = pace;
    if (cued) askNow.current?.();
  });

  useEffect(() => {
    if (key === null || gone) return;
    let ended = false;
    let asking = false;
    let again = false;
    let last: Reply<C> | undefined;
    let answeredMs = Date.now();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const markOld = () => setState((shown) => (shown && !shown.old ? { ...shown, old: true } : shown));
    // By the wall clock, since timers stand still while a laptop sleeps.
    const checkAge = () => {
      if (everyMs > 0 && Date.now() - answeredMs > everyMs + timeoutMs) markOld();
    };

    const run = async () => {
      clearTimeout(timer);
      again = asking;
      if (asking || (cockpit.hidden && everyMs > 0)) return;
      asking = true;
      let waitMs = everyMs;
      try {
        const asked = { ...(JSON.parse(key) as Request<C>), ...latestPace.current.fields?.(), ...stampOf(last) };
        const askedMs = Date.now();
        const held = (last = renewed(last, await ask<C>(asked, timeoutMs)));
        answeredMs = Date.now();
        // An answer that has lain in a buffer while the computer slept is asked for again.
        const slept = answeredMs - askedMs > timeoutMs;
        again ||= slept;
        waitMs = latestPace.current.waitMs?.(held) ?? everyMs;
        if (slept) markOld();
        else if (!ended) setState((shown) => (shown?.key === key && shown.held === held && !shown.old ? shown : { key, held }));
      } catch (thrown) {
        const error = asFailure(thrown);
        if (error.kind !== "answer") void checkLink();
        if (error.refused === "rate") waitMs = 1000;
        else if (!ended) setState({ key, error });
        if (isNotYet(error)) waitMs = 1000;
        if (error.kind !== "answer" && everyMs > 0) waitMs = Math.min(everyMs, 2000);
      }
      asking = false;
      if (!ended && (again || waitMs > 0)) timer = setTimeout(() => void run(), again ? 0 : waitMs);
    };
    const wake = () => {
      checkAge();
      if (everyMs > 0) void run();
    };

    askNow.current = () => void run();
    const ageing = setInterval(checkAge, 500);
    const unsubscribe = changes.subscribe(wake);
    cockpit.addEventListener("visibilitychange", wake);
    void run();
    return () => {
      ended = true;
      askNow.current = undefined;
      clearTimeout(timer);
      clearInterval(ageing);
      unsubscribe();
      cockpit.removeEventListener("visibilitychange", wake);
      markOld();
    };
  }, [key, everyMs, timeoutMs, gone, role]);

  const refresh = useCallback(() => askNow.current?.(), []);
  if (state?.key !== key) return { refresh };
  if (gone || state.old) return { held: state.held, refresh };
  return { data: state.held, held: state.held, error: state.error, refresh };
}
