import { usePoll } from "../../link/poll";
import { Facts, Page, Section, Words } from "../../parts/layout";
import { GuestLink, HostLink } from "../../parts/links";
import { DataTable, type Column } from "../../parts/table";
import { View } from "../../parts/view";
import { href } from "../../router";
import { formatBytes, formatDuration, formatTime } from "../../text/format";
import { useDomain } from "../../views/domain";
import { initiator, phaseOf, type Attempt, type Migration } from "./migration";
import { IDLE_MS, migrationCue, waitAfter } from "./pace";
import { CancelButton, GATHER_TIMEOUT_MS, MigrationProgress, MigrationState, SilentHosts } from "./parts";

const ATTEMPT_COLUMNS: Column<Attempt>[] = [
  { title: "Began", value: (one) => formatTime(one.began_at_ms) },
  { title: "To", value: (one) => one.to, render: (one) => <HostLink name={one.to} /> },
  { title: "Mode", value: (one) => one.mode },
  { title: "Why it ended early", value: (one) => one.why },
];

const ifKnown = <T,>(value: T | null, format: (known: T) => string) => (value === null ? null : format(value));
const yesOrNo = (value: boolean) => (value ? "yes" : "no");

function Request({ migration }: { migration: Migration }) {
  return (
    <Facts facts={[
      ["Guest", <GuestLink name={migration.guest} uuid={migration.uuid} />],
      ["From", <HostLink name={migration.from} />],
      ["To", migration.to === null ? "not chosen" : <HostLink name={migration.to} />],
      ["By", initiator(migration)],
      ["Reason", migration.reason],
      [phaseOf(migration) === "queued" ? "Waits for" : "Why", migration.why && <Words text={migration.why} />],
      ["Requested", formatTime(migration.asked_at_ms)],
      ["Ended", ifKnown(migration.ended_at_ms, formatTime)],
      ["ID", <code>{migration.id}</code>],
    ]} />
  );
}

function Figures({ migration }: { migration: Migration }) {
  const { progress, pause_ms, pause_error_ms } = migration;
  return (
    <Facts facts={[
      ["Progress", progress && <MigrationProgress migration={migration} />],
      ["Remaining", progress && `${formatBytes(progress.remaining_bytes)} of ${formatBytes(progress.total_bytes)}`],
      ["Guest writes", progress && progress.pass > 1 && `${formatBytes(progress.dirty_bytes_per_second)}/s`],
      ["Mode", migration.mode ?? "not chosen"],
      ["Waited", ifKnown(migration.waited_ms, formatDuration)],
      ["Took", ifKnown(migration.total_ms, formatDuration)],
      ["Pause", pause_ms !== null && formatDuration(pause_ms) + (pause_error_ms ? ` ± ${formatDuration(pause_error_ms)}` : "")],
      ["libvirt's downtime", ifKnown(migration.downtime_ms, formatDuration)],
      ["Sent", ifKnown(migration.bytes, formatBytes)],
      ["Passes", migration.passes],
      ["Encrypted", ifKnown(migration.encrypted, yesOrNo)],
      ["Probe answered", ifKnown(migration.verified, yesOrNo)],
    ]} />
  );
}

export function MigrationDetail({ id }: { id: string }) {
  const poll = usePoll({ do: "migration-show", about: id }, IDLE_MS, GATHER_TIMEOUT_MS,
    { cue: migrationCue(useDomain().held), waitMs: (one) => waitAfter([one]) });
  const shown = poll.data;
  const underWay = shown !== undefined && phaseOf(shown) !== "ended";
  return (
    <Page title={shown ? `Migration of ${shown.guest}` : "Migration"} beside={<span role="status">{shown && <MigrationState state={shown.state} />}</span>}
      actions={<><a href={href("migrations")}>All migrations</a>{underWay && <CancelButton migration={shown} />}</>}>
      <View poll={poll}>
        {(migration) => (
          <>
            <SilentHosts silent={migration.silent} />
            <div className="wd-columns">
              <Section title="Request"><Request migration={migration} /></Section>
              <Section title="Figures"><Figures migration={migration} /></Section>
            </div>
            <Section title="Attempts">
              <DataTable label="Attempts" columns={ATTEMPT_COLUMNS} rows={migration.attempts} rowKey={(one) => String(one.began_at_ms)} empty="No attempt has begun." />
            </Section>
          </>
        )}
      </View>
    </Page>
  );
}
