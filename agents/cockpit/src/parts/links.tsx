import { href } from "../router";
import { NONE } from "../text/format";

interface Named {
  name: string | null | undefined;
  /** Needed only for one of another domain. */
  domain?: string;
}

export function HostLink({ name, domain }: Named) {
  return name ? <a href={href("host", { name, domain })}><bdi>{name}</bdi></a> : NONE;
}

/** `uuid` tells guests of one name apart. */
export function GuestLink({ name, uuid, domain }: Named & { uuid?: string }) {
  return name ? <a href={href("guest", { name, uuid, domain })}><bdi>{name}</bdi></a> : NONE;
}
