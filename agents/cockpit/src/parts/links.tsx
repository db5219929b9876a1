import { href } from "../router";
import { NONE } from "../text/format";

interface Named {
  name: string | null | undefined;
}

export function HostLink({ name }: Named) {
  return name ? <a href={href("host", { name })}><bdi>{name}</bdi></a> : NONE;
}

/** `uuid` tells guests of one name apart. */
export function GuestLink({ name, uuid }: Named & { uuid?: string }) {
  return name ? <a href={href("guest", { name, uuid })}><bdi>{name}</bdi></a> : NONE;
}
