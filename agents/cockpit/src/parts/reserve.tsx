import { href } from "../router";
import { count } from "../text/format";
import type { Domain } from "../views/domain";
import { Tile } from "./counts";
import { StateLabel } from "./state";

// wardomd counts no further.
const MOST_SPARE_HOSTS = 3;

/** How many hosts of the domain can fail at once, and all guests still find a place. */
export function ReserveTile({ domain: { domain, spare_hosts: spare, tolerate, tolerated } }: { domain: Domain }) {
  const hosts = tolerated !== null && (tolerated < tolerate || tolerated > (spare ?? -1)) ? tolerated : spare;
  if (hosts == null) return null;
  const wanted = tolerated === null ? 1 : tolerate;
  return (
    <Tile title="Room for" figure={`${count(hosts, "host failure")}${hosts >= MOST_SPARE_HOSTS && hosts >= wanted ? " or more" : ""}`}>
      <span className="wd-inline">
        <StateLabel state={tolerated === null ? `in ${domain}` : `${tolerate} wanted`} tone={hosts < wanted ? "warning" : "good"} />
        <a href={href("whatif")}>What if</a>
      </span>
    </Tile>
  );
}
