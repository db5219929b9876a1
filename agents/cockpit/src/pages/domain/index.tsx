import { Alert } from "@patternfly/react-core";
import { ArmButton } from "../../actions/domain";
import { ProtectButton } from "../../actions/protect";
import { StateCounts, Tile } from "../../parts/counts";
import { Page, Section } from "../../parts/layout";
import { HostLink } from "../../parts/links";
import { Operations } from "../../parts/operations";
import { Problems } from "../../parts/problems";
import { ReserveTile } from "../../parts/reserve";
import { StateLabel } from "../../parts/state";
import { View } from "../../parts/view";
import { href } from "../../router";
import { formatDuration, formatNumber, formatTime } from "../../text/format";
import { useDomain, type Domain } from "../../views/domain";
import { tally } from "../../views/site";
import { HereOrElsewhere } from "../site/elsewhere";
import { GuestTable } from "./guests";
import { HostTable } from "./hosts";
import { UnprotectedGuests } from "./unprotected";

function Conditions({ domain: { disarmed, hold, split_groups: groups, recovery } }: { domain: Domain }) {
  return (
    <div className="wd-stack wd-live" aria-live="polite">
      {disarmed && (
        <Alert isInline variant="warning" component="p" title={disarmed.shutdown ? "Shut down: guests stay off until most hosts have booted again" : "Disarmed: failures are reported, and nothing is done about them"}>
          By {disarmed.by} at {formatTime(disarmed.since_ms)}; {disarmed.left_ms === null ? "until someone arms it" : `for about ${formatDuration(disarmed.left_ms)} more`}.
        </Alert>
      )}
      {hold && <Alert isInline variant="info" component="p" title="The state volume is held for planned work" />}
      {groups.length > 0 && (
        <Alert isInline variant="danger" component="p" title="The domain is split">
          {groups.map((group, index) => <p key={index}>{group.join(", ")}{index === 0 && " (this group decides)"}</p>)}
        </Alert>
      )}
      {recovery && !recovery.finished && (
        <Alert isInline variant="warning" component="p" title={`The recovery of ${recovery.host ?? "a host"} is under way`}>
          <a href={href("recovery", { id: recovery.id })}>Follow its timeline</a>
        </Alert>
      )}
    </div>
  );
}

function Summary({ domain }: { domain: Domain }) {
  const { hosts, guests, decider, recovery } = domain;
  return (
    <div className="wd-tiles">
      <Tile title="Hosts" figure={hosts.length}>
        <div role="status"><StateCounts counts={tally(hosts.map(({ state }) => state))} /></div>
      </Tile>
      <Tile title="Protected guests" figure={domain.volume_read ? formatNumber(guests.length) : "not known"}>
        <div role="status"><StateCounts counts={tally(guests.map(({ state }) => state))} none="" /></div>
      </Tile>
      <Tile title="Decider" figure={decider ? <HostLink name={decider} /> : <StateLabel state="none" tone="bad" />}>
        {recovery?.finished && <a href={href("recovery", { id: recovery.id })}>Last recovery: {recovery.host}</a>}
      </Tile>
      <ReserveTile domain={domain} />
    </div>
  );
}

function OwnDomain({ name }: { name: string }) {
  const poll = useDomain();
  const live = poll.data;
  return (
    <Page title={`Domain ${name}`} beside={live && <StateLabel state={live.armed ? "armed" : "disarmed"} />}
      actions={live && <><ProtectButton domain={live} /><ArmButton domain={live} /></>}>
      <View poll={poll}>
        {(domain) => (
          <>
            <Conditions domain={domain} />
            <Operations domain={domain} />
            <Summary domain={domain} />
            <Problems problems={domain.problems.filter(({ operation }) => !operation)} own={domain.domain} live={domain} />
            <Section title="Hosts"><HostTable domain={domain} /></Section>
            <Section title="Guests"><GuestTable domain={domain} /></Section>
            <UnprotectedGuests domain={domain} />
          </>
        )}
      </View>
    </Page>
  );
}

export function DomainPage() {
  return <HereOrElsewhere kind="domain" Own={OwnDomain} />;
}
