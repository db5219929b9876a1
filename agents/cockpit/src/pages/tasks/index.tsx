import { usePoll } from "../../link/poll";
import { Page, Section, Words } from "../../parts/layout";
import { HostLink } from "../../parts/links";
import { Operations } from "../../parts/operations";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { View } from "../../parts/view";
import { href, useRoute } from "../../router";
import { formatDuration, formatTime, NONE } from "../../text/format";
import { useDomain, type Domain } from "../../views/domain";
import { entryColumns, READ_TIMEOUT_MS } from "../audit/trail";
import { stateOf, tasksOf, type Task } from "./tasks";

const NEWEST_ENTRIES = 500;

const titleOf = ({ request }: Task) => `${request.action} ${request.subject}`.trim();
const tookMs = ({ request, result }: Task) => result && result.unix_ms - request.unix_ms;
const detailOf = ({ request, result, operation }: Task) => operation?.step ?? (result?.error ? result.error : request.detail);

const COLUMNS: Column<Task>[] = [
  { title: "Begun", value: (task) => formatTime(task.request.unix_ms), order: (task) => task.request.unix_ms },
  { title: "Task", value: titleOf, render: (task) => <a href={href("tasks", { id: task.id })}><bdi>{titleOf(task)}</bdi></a> },
  { title: "User", value: (task) => task.request.user, render: (task) => <bdi>{task.request.user}</bdi> },
  { title: "Host", value: (task) => task.request.host, render: (task) => <HostLink name={task.request.host} /> },
  { title: "State", value: stateOf, render: (task) => <StateLabel state={stateOf(task)} tone={task.operation && "busy"} /> },
  { title: "Took", order: tookMs, render: (task) => (task.result ? formatDuration(tookMs(task) ?? 0) : NONE) },
  { title: "Detail", value: detailOf, render: (task) => <div className="wd-audit-detail"><Words text={detailOf(task)} /></div> },
];

function Entries({ task, domain }: { task: Task; domain: Domain | undefined }) {
  return (
    <Section title={`Audit entries of ${titleOf(task)}`}>
      <DataTable label="Entries of the task" columns={entryColumns(domain)} rows={task.entries} withoutFilter
        rowKey={(one) => String(task.entries.indexOf(one))} empty="" />
    </Section>
  );
}

export function TasksPage() {
  const domain = useDomain().data;
  const opened = useRoute().option("id");
  const poll = usePoll({ do: "audit", limit: NEWEST_ENTRIES }, 3000, READ_TIMEOUT_MS);
  return (
    <Page title="Tasks">
      {domain && <Operations domain={domain} />}
      <View poll={poll}>
        {({ entries, next }) => {
          const tasks = tasksOf(entries, domain?.operations ?? []);
          const shown = tasks.find(({ id }) => id === opened);
          return (
            <>
              {shown && <Entries task={shown} domain={domain} />}
              <Section title="What people have asked for">
                <DataTable label="Tasks" columns={COLUMNS} rows={tasks} rowKey={(task) => task.id} empty="No task is on record." />
                {next !== null && <p className="wd-quiet">Older ones are in the <a href={href("audit")}>audit trail</a>.</p>}
              </Section>
            </>
          );
        }}
      </View>
    </Page>
  );
}
