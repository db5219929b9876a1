import { Alert } from "@patternfly/react-core";
import { useEffect, type ReactNode } from "react";
import { TIMEOUT_MS } from "../link/daemon";
import { rememberHosts } from "../link/hosts";
import { usePoll } from "../link/poll";
import { Words } from "../parts/layout";
import { Loading, View } from "../parts/view";
import { formatDuration } from "../text/format";
import type { Site } from "./site";

const EVERY_MS = 2000;
const WHILE_READING_MS = 250;
// wardomd needs up to 40 s for one round through the largest site: it is not keeping up.
const OLD_AFTER_MS = 60_000;

/** Polls the site, and says what limits the answer. */
export function SiteView({ children }: { children: (site: Site) => ReactNode }) {
  const poll = usePoll({ do: "site" }, EVERY_MS, TIMEOUT_MS, {
    waitMs: ({ state }) => (state === "reading" ? WHILE_READING_MS : EVERY_MS),
  });
  const { hosts, domains } = poll.data ?? {};
  useEffect(() => {
    const own = hosts?.filter(([, domain]) => domains?.[domain]?.own) ?? [];
    if (own.length > 0) rememberHosts(own.map(([name, , , , address]) => ({ name, address })));
  }, [hosts, domains]);

  return (
    <View poll={poll}>
      {(site) => (
        <>
          {site.state === "unreadable" && (
            <Alert isInline role="alert" variant="danger" component="p" title="The state volume cannot be read, so the domains are not known">
              <Words text={site.error} />
            </Alert>
          )}
          {site.hold && <Alert isInline variant="info" component="p" title="The state volume is held for a change" />}
          {site.state !== "unreadable" && (site.age_ms ?? 0) > OLD_AFTER_MS && (
            <Alert isInline variant="warning" component="p" title={`Not current: parts of this were read ${formatDuration(site.age_ms)} ago`} />
          )}
          {site.state === "reading" && site.domains.length === 0 ? <Loading /> : children(site)}
        </>
      )}
    </View>
  );
}
