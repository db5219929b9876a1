// The audit trail as one task for each thing that a person has asked for. Pure.
import type { CheckedEntry as Entry, Operation } from "../../views/interface";

export interface Task {
  id: string;
  request: Entry;
  result?: Entry;
  /** While it runs, as the domain knows it. */
  operation?: Operation;
  /** All of them, oldest first. */
  entries: Entry[];
}

// A command records its request, and then announces itself, by one clock.
const ANNOUNCED_WITHIN_MS = 5000;

const idOf = (chain: string, seq: number) => `${chain}.${seq}`;

/** What a command that runs on `task`'s host has asked for meanwhile, or has done on the other hosts. */
function isPartOf(task: Task, { request }: Task): boolean {
  const endsMs = task.result?.unix_ms ?? (task.operation ? Infinity : task.request.unix_ms);
  if (request.unix_ms < task.request.unix_ms || request.unix_ms > endsMs) return false;
  if (request.action === "config-apply") return task.request.action !== "config-apply";
  return request.chain === task.request.chain && request.user === task.request.user;
}

/** `entries` and the tasks are newest first. */
export function tasksOf(entries: Entry[], operations: Operation[]): Task[] {
  const all = new Map<string, Task>();
  for (const entry of entries.filter(({ kind, user }) => kind !== "wardom" && kind !== "trail" && user !== "wardom").reverse()) {
    const id = idOf(entry.chain, entry.request ?? entry.seq);
    const task = all.get(id) ?? { id, request: entry, entries: [] };
    all.set(id, task);
    task.entries.push(entry);
    if (entry.result !== "requested") task.result = entry;
  }
  const tasks: Task[] = [];
  for (const task of all.values()) {
    const { action, unix_ms: begunMs } = task.request;
    if (!task.result) task.operation = operations.find(({ kind, since_ms: sinceMs }) => kind === action && Math.abs(sinceMs - begunMs) < ANNOUNCED_WITHIN_MS);
    const whole = tasks.find((one) => one.request.kind === "direct" && isPartOf(one, task));
    if (whole) whole.entries = [...whole.entries, ...task.entries].sort((a, b) => a.unix_ms - b.unix_ms);
    else tasks.push(task);
  }
  return tasks.reverse();
}

export function stateOf({ result, operation }: Task): string {
  return result?.result ?? (operation ? "under way" : "no result yet");
}
