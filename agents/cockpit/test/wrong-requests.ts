// Only compiled: tsc fails if it accepts one of these.
import { ask } from "../src/link/daemon";
import { usePoll } from "../src/link/poll";
import { Confirm } from "../src/parts/action";

export function useWrongRequests() {
  // @ts-expect-error: no such command
  void ask({ do: "guest-shw" });
  // @ts-expect-error: it takes no arguments
  void ask({ do: "arm", host: "n1" });
  // @ts-expect-error: a key of another command
  usePoll({ do: "guest-show", host: "n1" }, 0);
  // @ts-expect-error: no such key
  Confirm({ title: "", confirm: "", done: "", children: null, action: { do: "disarm", for_s: 1 } });
  // @ts-expect-error: no such key in the reply
  return usePoll({ do: "domain" }, 0).data?.problem;
}
