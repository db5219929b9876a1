// What the pages on migrations and on balancing both show of a migration.
import { Alert, Progress } from "@patternfly/react-core";
import { ActionButton, Confirm } from "../../parts/action";
import { Words } from "../../parts/layout";
import { GuestLink, HostLink } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import type { Column } from "../../parts/table";
import { href } from "../../router";
import { formatBytes, formatDuration, formatTime } from "../../text/format";
import type { Tone } from "../../text/tones";
import { initiator, isCancellable, percentCopied, phaseOf, progressText, type Migration, type SilentHost } from "./migration";
import "./migrations.css";

/** Other hosts are asked, and a silent one is waited for. */
export const GATHER_TIMEOUT_MS = 10_000;

const TONES = new Map<string, Tone>([["running", "busy"], ["verifying", "busy"], ["unverified", "bad"], ["interrupted", "bad"]]);

export function MigrationState({ state }: { state: string }) {
  return <StateLabel state={state} tone={TONES.get(state)} />;
}

export function MigrationProgress({ migration }: { migration: Migration }) {
  const percent = percentCopied(migration.progress);
  if (percent === null) return <MigrationState state={migration.state === "running" ? "starting" : migration.state} />;
  return (
    <div className="wd-progress">
      <Progress value={percent} size="sm" measureLocation="outside" aria-label={`Migration of ${migration.guest}`}
        variant={migration.progress?.stalled ? "warning" : undefined} />
      <span className="wd-quiet">{progressText(migration)}</span>
    </div>
  );
}

export function CancelButton({ migration, small }: { migration: Migration; small?: boolean }) {
  const { id, guest, from, cause } = migration;
  return (
    <ActionButton label={small ? "Cancel" : "Cancel migration"} name={`Cancel migration of ${guest}`} command="migration-cancel" small={small} isDanger
      disabled={isCancellable(migration) ? undefined : "The guest has switched to its target."}
      dialog={
        <Confirm title={`Cancel the migration of ${guest}?`} confirm="Cancel migration" dismiss="Let it go on" isDanger
          action={{ do: "migration-cancel", about: id }} done={`The migration of ${guest} is cancelled`}>
          <p>
            <bdi>{guest}</bdi> keeps running on {from}.{phaseOf(migration) === "active" && " What has been copied so far is discarded."} If
            the guest switches to its target first, the migration can no longer be cancelled.
          </p>
          {(cause === "health" || cause === "maintenance") && <p>{from} is being emptied for {cause}, so Wardom will try again later.</p>}
          {cause === "pacemaker" && <p>Pacemaker asked for this migration. It takes a cancellation for a failure, and blocks or restarts the guest.</p>}
        </Confirm>
      } />
  );
}

export function SilentHosts({ silent }: { silent: SilentHost[] }) {
  if (silent.length === 0) return null;
  return (
    <Alert isInline variant="warning" component="p" title="Migrations may be missing, because not all hosts answer" isExpandable={silent.length > 3}>
      {silent.map(({ host, why }) => <div key={host}><HostLink name={host} />: <Words text={why} /></div>)}
    </Alert>
  );
}

export const COLUMNS = {
  asked: {
    title: "Requested",
    value: (one) => formatTime(one.asked_at_ms),
    order: (one) => one.asked_at_ms,
    render: ({ id, asked_at_ms }) => <a href={href("migrations", { id })}>{formatTime(asked_at_ms)}</a>,
  },
  guest: { title: "Guest", value: (one) => one.guest, render: (one) => <GuestLink name={one.guest} uuid={one.uuid} /> },
  route: {
    title: "Route",
    value: ({ from, to }) => `${from} to ${to ?? "any host"}`,
    render: ({ from, to }) => <><HostLink name={from} /> to&nbsp;{to === null ? "any host" : <HostLink name={to} />}</>,
  },
  by: { title: "By", value: initiator },
  progress: { title: "Progress", value: (one) => percentCopied(one.progress), render: (one) => <MigrationProgress migration={one} /> },
  waiting: { title: "Waits for", value: (one) => one.why ?? "its checks", render: (one) => <Words text={one.why ?? "its checks"} /> },
  result: {
    title: "Result",
    value: ({ state, why }) => (why === null ? state : `${state}: ${why}`),
    render: ({ state, why }) => <><MigrationState state={state} />{why && <div className="wd-quiet"><Words text={why} /></div>}</>,
  },
  mode: { title: "Mode", value: (one) => one.mode },
  total: { title: "Took", value: (one) => formatDuration(one.total_ms), order: (one) => one.total_ms },
  pause: { title: "Pause", value: (one) => formatDuration(one.pause_ms), order: (one) => one.pause_ms },
  bytes: { title: "Sent", value: (one) => formatBytes(one.bytes), order: (one) => one.bytes },
  reason: { title: "Reason", value: (one) => one.reason },
  cancel: { title: "Actions", isActions: true, render: (one) => <CancelButton migration={one} small /> },
} satisfies Record<string, Column<Migration>>;
