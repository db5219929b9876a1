import { Fragment } from "react";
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

const MOST_LISTED = 8;

function Several({ names, Link }: { names: string[]; Link: typeof HostLink }) {
  const more = names.length - MOST_LISTED;
  return (
    <>
      {names.slice(0, MOST_LISTED).map((name, index) => <Fragment key={index}>{index > 0 && ", "}<Link name={name} /></Fragment>)}
      {more > 0 && <span title={names.slice(MOST_LISTED).join(", ")}> and {more} more</span>}
    </>
  );
}

/** "n1, n2, … and 12 more", within a sentence. */
export const HostLinks = ({ names }: { names: string[] }) => <Several names={names} Link={HostLink} />;
export const GuestLinks = ({ names }: { names: string[] }) => <Several names={names} Link={GuestLink} />;
