// How long guests would be down. That depends on the proof, and so on how their host fails.
import { usePoll } from "../../link/poll";
import { Facts } from "../../parts/layout";
import { HostLinks } from "../../parts/links";
import { View } from "../../parts/view";
import { count, formatDuration } from "../../text/format";
import type { ListedRecovery, Profile } from "../../views/interface";
import { usualDowntime } from "./outcome";

function Time({ figure, basis }: { figure: string; basis: string }) {
  return <><strong>{figure}</strong><div className="wd-quiet">{basis}</div></>;
}

function Least({ seconds, basis }: { seconds?: number; basis: string }) {
  if (seconds === undefined) return "Not known: wardomd has not read the state volume, or is of an earlier release.";
  return <Time figure={`at least ${formatDuration(seconds * 1000)} plus the guests' start`} basis={basis} />;
}

function Experience({ past, cause, leastSeconds }: { past: ListedRecovery[]; cause: string; leastSeconds?: number }) {
  const usual = usualDowntime(past, cause);
  if (usual === null) return <Least seconds={leastSeconds} basis="By this domain's settings, without the time that the BMC takes; no such recovery is on record." />;
  return <Time figure={`about ${formatDuration(usual.ms)}`} basis={`For the last guest; the median of ${count(usual.of, "such recovery", "such recoveries")} here.`} />;
}

function Lease({ d_s, after_lease_s: late, restart }: Profile) {
  const lateWrites = late ? `, ${formatDuration(late * 1000)} for late writes` : "";
  return (
    <Least seconds={restart?.lease_s}
      basis={`${formatDuration(d_s && d_s * 1000)} for the lease${lateWrites}. Without a watchdog: until the host reboots or is confirmed dead.`} />
  );
}

/** `unread`: the chosen hosts whose power state is not known. */
export function ExpectedTimes({ unread }: { unread: string[] }) {
  const status = usePoll({ do: "status" }, 60_000);
  const past = usePoll({ do: "timeline-list" }, 60_000);
  return (
    <View poll={status}>
      {({ profile }) => (
        <View poll={past}>
          {(recoveries) => (
            <>
              <Facts facts={[
                ["Power cut", <Experience past={recoveries} cause="power-loss" leastSeconds={profile.restart?.power_cut_s} />],
                ["Host hangs", <Experience past={recoveries} cause="hang" leastSeconds={profile.restart?.hang_s} />],
                ["BMC is lost too", <Lease {...profile} />],
              ]} />
              {unread.length > 0 && <p>The power state of <HostLinks names={unread} /> is not known. If no BMC or outlet answers, the last case applies.</p>}
              <p className="wd-quiet">A guest&apos;s operating system needs its boot time on top.</p>
            </>
          )}
        </View>
      )}
    </View>
  );
}
