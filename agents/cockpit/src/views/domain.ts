// The request `domain` (docs/internals/console-views.md).
import { useEffect, useMemo } from "react";
import { rememberHosts } from "../link/hosts";
import { usePoll, type Poll } from "../link/poll";
import type { DomainGuest, LiveDomain } from "./interface";

const EVERY_MS = 500;

export type { DomainHost as Host } from "./interface";
export type Guest = ReturnType<typeof asShown>;
export type Domain = Omit<LiveDomain, "guests"> & { guests: Guest[] };

const asShown = ({ condition, ...guest }: DomainGuest) => ({ ...guest, state: condition ?? guest.state });

/** Its name; with the start of its UUID, if another of `all` has that name too. */
export function distinctName({ name, uuid }: Pick<Guest, "name" | "uuid">, all: Pick<Guest, "name" | "uuid">[]): string {
  const namesakes = all.filter((other) => other.name === name && other.uuid !== uuid);
  if (namesakes.length === 0) return name;
  const start = uuid.slice(0, 8);
  return `${name} (${namesakes.some((other) => other.uuid.startsWith(start)) ? uuid : start})`;
}

export function useDomain(needed = true): Poll<Domain> {
  const poll = usePoll(needed ? { do: "domain" } : null, EVERY_MS);
  const hosts = poll.data?.hosts;
  useEffect(() => {
    if (hosts) rememberHosts(hosts);
  }, [hosts]);
  const held = useMemo(() => poll.held && { ...poll.held, guests: poll.held.guests.map(asShown) }, [poll.held]);
  return { ...poll, held, data: poll.data && held };
}
