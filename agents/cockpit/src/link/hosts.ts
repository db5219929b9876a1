// The consoles on other hosts. They are remembered, for when this host no longer answers.

const KEY = "wardom:hosts";

export interface Peer {
  name: string;
  /** On the management network. */
  address?: string | null;
}

export function rememberedHosts(): Peer[] {
  try {
    return (JSON.parse(localStorage.getItem(KEY) ?? "[]") as Peer[]).filter((peer) => typeof peer.name === "string");
  } catch {
    return [];
  }
}

/** The hosts of this domain. One without an address keeps the one that it had. */
export function rememberHosts(peers: Peer[]): void {
  const known = new Map(rememberedHosts().map(({ name, address }) => [name, address]));
  const text = JSON.stringify(peers.map(({ name, address }) => ({ name, address: address ?? known.get(name) })));
  if (localStorage.getItem(KEY) !== text) localStorage.setItem(KEY, text);
}

type Origin = Pick<Location, "protocol" | "hostname" | "port">;

/**
 * Where Cockpit on `peer` presumably is: reached as this one on the host `self` was, by address,
 * by name or by name in a DNS domain, with the same scheme and port. `hash` is from href().
 */
export function consoleUrl(peer: Peer, self: string | undefined, hash = "", here: Origin = window.location): string {
  return `${cockpitOn(peer, self, here)}/wardom${hash}`;
}

/** The guest's screen in cockpit-machines on its host. */
export function screenUrl(guest: string, host: string, self: string, here: Origin = window.location): string {
  const origin = host === self ? "" : cockpitOn(rememberedHosts().find(({ name }) => name === host) ?? { name: host }, self, here);
  return `${origin}/machines#/vm/console?name=${encodeURIComponent(guest)}&connection=system`;
}

function cockpitOn(peer: Peer, self: string | undefined, here: Origin): string {
  let host = encodeURIComponent(peer.name);
  if (/^[\d.]+$|^\[/.test(here.hostname) && peer.address && /^[\da-f.:]+$/i.test(peer.address))
    host = peer.address.includes(":") ? `[${peer.address}]` : peer.address;
  else if (self && !host.includes(".") && here.hostname.startsWith(`${self}.`))
    host += here.hostname.slice(self.length);
  return `${here.protocol}//${host}${here.port && `:${here.port}`}`;
}
