// Shown instead of any page while wardomd does not answer.
import { Alert, Button } from "@patternfly/react-core";
import type { Failure } from "./link/daemon";
import { consoleUrl, rememberedHosts } from "./link/hosts";
import type { Session } from "./link/session";
import { Page, Section, Words } from "./parts/layout";
import { formatTime } from "./text/format";

function explain(failure: Failure, host: string): [title: string, remedy: string] {
  switch (failure.kind) {
    case "daemon":
      return [`wardomd on ${host} does not answer`, "See `systemctl status wardomd` on that host. This page recovers by itself."];
    case "silence":
      return [`${host} does not answer`, "The host, its wardomd or the network to it may be down. This page keeps trying."];
    case "cockpit":
      return [`The connection to ${host} is lost`, "Reload the page when the host is back."];
    case "access":
      return ["No access to Wardom", "Turn on administrative access, or ask for a role: see `[access]` in wardom.toml(5)."];
    case "answer":
      return failure.refused === "role"
        ? ["No access to Wardom", "Administrative access, if you may turn it on, gives full access."]
        : [`wardomd on ${host} cannot serve the console`, "After an upgrade, restart it: `systemctl restart wardomd`. Guests keep running."];
  }
}

export function Lost({ lost, self }: { lost: NonNullable<Session["lost"]>; self?: string }) {
  const { failure, lastAnswerMs } = lost;
  const [title, remedy] = explain(failure, self ?? "this host");
  const others = rememberedHosts().filter((host) => host.name !== self);
  return (
    <Page title="Not connected">
      <Alert isInline role="alert" variant="danger" component="h2" title={title}>
        <p><Words text={failure.message} /></p>
        <p><Words text={remedy} /></p>
        {lastAnswerMs !== undefined && <p>The last answer came at {formatTime(lastAnswerMs)}. What it said is not shown, since it may no longer be true.</p>}
      </Alert>
      {failure.kind === "cockpit" && <div><Button onClick={() => window.top?.location.reload()}>Reload</Button></div>}
      {others.length > 0 && (
        <Section title="Consoles on other hosts">
          <ul className="wd-row">
            {others.map((host) => <li key={host.name}><a href={consoleUrl(host, self, window.location.hash)} target="_blank" rel="noreferrer">{host.name}</a></li>)}
          </ul>
        </Section>
      )}
    </Page>
  );
}
