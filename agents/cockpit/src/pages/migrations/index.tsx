import { usePoll } from "../../link/poll";
import { Page, Section } from "../../parts/layout";
import { DataTable } from "../../parts/table";
import { View } from "../../parts/view";
import { href, useRoute } from "../../router";
import { useDomain } from "../../views/domain";
import { MigrationDetail } from "./detail";
import { phaseOf, type Migration, type MigrationList } from "./migration";
import { IDLE_MS, migrationCue, waitAfter } from "./pace";
import { COLUMNS, GATHER_TIMEOUT_MS, SilentHosts } from "./parts";

const RECENT = 50;
const ALL_KEPT = 1000;

const { asked, guest, route, by, progress, waiting, result, mode, total, pause, bytes, cancel } = COLUMNS;
const idOf = (one: Migration) => one.id;
const inPhase = (list: MigrationList, phase: ReturnType<typeof phaseOf>) => list.migrations.filter((one) => phaseOf(one) === phase);

function Current({ list }: { list: MigrationList }) {
  const queued = inPhase(list, "queued").reverse();
  return (
    <>
      <SilentHosts silent={list.silent} />
      <Section title="Under way">
        <DataTable label="Migrations under way" columns={[asked, guest, route, by, progress, cancel]} rows={inPhase(list, "active")} rowKey={idOf}
          empty={<>No guest is migrating. To migrate one, open it from the <a href={href("domain")}>domain&apos;s page</a>.</>} />
      </Section>
      {queued.length > 0 && (
        <Section title="Queued">
          <DataTable label="Queued migrations" columns={[asked, guest, route, by, waiting, cancel]} rows={queued} rowKey={idOf} perPage={10} empty="" />
        </Section>
      )}
    </>
  );
}

// The long list is asked for when the short one has changed.
function Lists({ all }: { all: boolean }) {
  const current = usePoll({ do: "migration-list", last: 1 }, IDLE_MS, GATHER_TIMEOUT_MS,
    { cue: migrationCue(useDomain().held), waitMs: ({ migrations }) => waitAfter(migrations) });
  const recent = usePoll({ do: "migration-list", last: all ? ALL_KEPT : RECENT }, 60_000, 3 * GATHER_TIMEOUT_MS,
    { cue: current.data?.migrations.map(({ id, ended_at_ms }) => `${id} ${ended_at_ms}`).join() });
  return (
    <Page title="Migrations">
      <View poll={current}>{(list) => <Current list={list} />}</View>
      <Section title="Recent">
        <View poll={recent}>
          {(list) => {
            const ended = inPhase(list, "ended");
            return (
              <DataTable label="Recent migrations" columns={[asked, guest, route, result, mode, total, pause, bytes, by]} rows={ended} rowKey={idOf}
                csv="migrations.csv" empty="No finished migration is on record."
                toolbar={!all && ended.length >= RECENT && <a href={href("migrations", { show: "all" })}>Load older ones</a>} />
            );
          }}
        </View>
      </Section>
    </Page>
  );
}

export function MigrationsPage() {
  const route = useRoute();
  const id = route.option("id");
  return id ? <MigrationDetail id={id} /> : <Lists all={route.option("show") === "all"} />;
}
