// wardomd answers "not yet" while a guest is between two hosts, or its host awaits a proof. The
// client is to ask again, as wardomctl does: a start on another host stays half done otherwise.
import { asFailure, type Failure } from "./daemon";

const EXIT_NOT_YET = 4;
const PAUSE_MS = 250;
export const USUAL_WAIT_MS = 10_000;

export function isNotYet(failure: Failure): boolean {
  return failure.answer?.exit === EXIT_NOT_YET;
}

/** Repeats `attempt` for up to `waitMs` while the answer is "not yet", and after no other failure. */
export async function untilReady<T>(attempt: () => Promise<T>, waitMs: number, onWait: (why: string) => void): Promise<T> {
  const deadline = Date.now() + waitMs;
  for (;;) {
    try {
      return await attempt();
    } catch (thrown) {
      const failure = asFailure(thrown);
      if (!isNotYet(failure)) throw failure;
      onWait(failure.message);
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      // After the pause, in which the computer may have slept for hours.
      if (Date.now() >= deadline) throw failure;
    }
  }
}
