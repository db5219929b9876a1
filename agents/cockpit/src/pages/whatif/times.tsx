// How long guests would be down. That depends on the proof, and so on how their host fails.
import { usePoll } from "../../link/poll";
import { Facts } from "../../parts/layout";
import { HostLinks } from "../../parts/links";
import { View } from "../../parts/view";
import { count, formatDuration } from "../../text/format";
import type { ListedRecovery } from "../recovery/types";
import { usualDowntime } from "./outcome";

interface Status {
  /** Null until the state volume has been read. */
  profile: { d_s: number | null; l_late_s: number | null; after_lease_s?: number | null };
}

function Time({ figure, basis }: { figure: string; basis: string }) {
  return <><strong>{figure}</strong><div className="wd-quiet">{basis}</div></>;
}

/** `byDefault`: the proof's time with the default settings (docs/proofs.md). */
function Experience({ past, cause, byDefault }: { past: ListedRecovery[]; cause: string; byDefault: string }) {
  const usual = usualDowntime(past, cause);
  if (usual === null) return <Time figure={`about ${byDefault} plus the guests' start`} basis="With the default settings; no such recovery is on record." />;
  return <Time figure={`about ${formatDuration(usual.ms)}`} basis={`For the last guest; the median of ${count(usual.of, "such recovery", "such recoveries")} here.`} />;
}

function Lease({ d_s, l_late_s, after_lease_s }: Status["profile"]) {
  if (d_s === null || l_late_s === null) return "Not known until the state volume has been read.";
  const late = after_lease_s ?? l_late_s;
  const lateWrites = late > 0 ? `, ${formatDuration(late * 1000)} for late writes` : "";
  return (
    <Time figure={`${formatDuration((d_s + late) * 1000)} plus the guests' start`}
      basis={`${formatDuration(d_s * 1000)} for the lease${lateWrites}. Without a watchdog: until the host reboots or is confirmed dead.`} />
  );
}

/** `unread`: the chosen hosts whose power state is not known. */
export function ExpectedTimes({ unread }: { unread: string[] }) {
  const status = usePoll<Status>({ do: "status" }, 60_000);
  const past = usePoll<ListedRecovery[]>({ do: "timeline-list" }, 60_000);
  return (
    <View poll={status}>
      {({ profile }) => (
        <View poll={past}>
          {(recoveries) => (
            <>
              <Facts facts={[
                ["Power cut", <Experience past={recoveries} cause="power-loss" byDefault="0.5 s" />],
                ["Host hangs", <Experience past={recoveries} cause="hang" byDefault="4 s" />],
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
