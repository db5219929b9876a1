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
  profile: { d_s: number | null; l_late_s: number | null };
}

function experience(past: ListedRecovery[], cause: string, byDefault: string): string {
  const usual = usualDowntime(past, cause);
  if (usual === null) return `${byDefault} with the default settings, plus the guests' start. None is on record here.`;
  return `About ${formatDuration(usual.ms)} for the last guest: the median of ${count(usual.of, "recovery", "recoveries")} here.`;
}

function leaseText({ d_s, l_late_s }: Status["profile"]): string {
  if (d_s === null || l_late_s === null) return "Not known until the state volume has been read.";
  return `${formatDuration((d_s + l_late_s) * 1000)} plus the guests' start: ${formatDuration(d_s * 1000)} for the lease to expire, and `
    + `${formatDuration(l_late_s * 1000)} for late writes. A host without a watchdog has no lease; its guests wait until it reboots or is confirmed dead.`;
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
                ["Power cut", experience(recoveries, "power-loss", "About 0.5 s")],
                ["Host hangs", experience(recoveries, "hang", "About 4 s")],
                ["BMC is lost too", leaseText(profile)],
              ]} />
              {unread.length > 0 && <p>No BMC or outlet is read for <HostLinks names={unread} />, so expect the last case there.</p>}
              <p className="wd-quiet">A guest&apos;s operating system needs its boot time on top.</p>
            </>
          )}
        </View>
      )}
    </View>
  );
}
