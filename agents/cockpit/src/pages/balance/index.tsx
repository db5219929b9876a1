import { Alert, Button, FormSelect, FormSelectOption } from "@patternfly/react-core";
import { refreshAll, usePoll } from "../../link/poll";
import { ActionButton } from "../../parts/action";
import { Facts, Page, Section, Words } from "../../parts/layout";
import { GuestLinks, HostLinks } from "../../parts/links";
import { DataTable } from "../../parts/table";
import { View } from "../../parts/view";
import { go, useRoute } from "../../router";
import { formatDuration } from "../../text/format";
import { useDomain } from "../../views/domain";
import type { BalancePlanRequest } from "../../views/interface";
import { phaseOf } from "../migrations/migration";
import { IDLE_MS, migrationCue } from "../migrations/pace";
import { COLUMNS, GATHER_TIMEOUT_MS, SilentHosts } from "../migrations/parts";
import { Loads } from "./loads";
import { Applied, Approval, Moves } from "./moves";
import { approvalObstacle, isMigrating, leftOut, modeText, type BalanceStatus, type Plan } from "./plan";

const GOALS = [["spread", "Spread guests"], ["pack", "Pack onto few hosts"]] as const;
const EAGERNESS = [["1", "Eagerness 1 (least)"], ["2", "Eagerness 2"], ["3", "Eagerness 3"], ["4", "Eagerness 4"], ["5", "Eagerness 5 (most)"]] as const;
const PLAN_TIMEOUT_MS = 20_000;

interface ChoiceFacts {
  label: string;
  choices: readonly (readonly [value: string, text: string])[];
  value: string;
  onChange: (value: string) => void;
}

function Choice({ label, choices, value, onChange }: ChoiceFacts) {
  return (
    <div>
      <FormSelect aria-label={label} value={value} onChange={(_event, chosen) => onChange(chosen)}>
        {choices.map(([choice, text]) => <FormSelectOption key={choice} value={choice} label={text} />)}
      </FormSelect>
    </div>
  );
}

function Mode({ status }: { status: BalanceStatus }) {
  const { held } = status;
  return (
    <>
      <Facts facts={[
        ["Mode", modeText(status)],
        ["Settings", `goal ${status.goal}, eagerness ${status.eagerness} of 5, a round every ${formatDuration(status.interval_ms)}`],
      ]} />
      {held !== null && held.by !== "off" && (
        <Alert isInline role="status" variant="warning" component="p" title="Balancing is held back"><Words text={held.why} /></Alert>
      )}
    </>
  );
}

function Proposal({ plan }: { plan: Plan }) {
  const measured = plan.hosts.filter(({ before }) => before !== null).length;
  return (
    <>
      <Moves label="Planned migrations" moves={plan.moves} empty={measured < 2
        ? "Nothing to migrate: a plan needs two hosts with fresh figures."
        : "Nothing to migrate: no guest that is free to go would gain enough."} />
      {plan.conflicts.map(({ guests, what }) => (
        <Alert key={what} isInline variant="danger" component="p" title="Rules conflict">
          <Words text={what} />. Change the rules of <GuestLinks names={guests} />.
        </Alert>
      ))}
      {leftOut(plan.hosts).map(({ why, hosts }) => (
        <Alert key={why} isInline variant="info" component="p" title="Left out of the plan"><HostLinks names={hosts} />: <Words text={why} /></Alert>
      ))}
    </>
  );
}

function History({ status }: { status: BalanceStatus }) {
  const { asked, guest, route, result, by, reason } = COLUMNS;
  return (
    <Section title="Recent migrations for balance">
      <SilentHosts silent={status.silent} />
      <DataTable label="Migrations for balance" columns={[asked, guest, route, result, by, reason]} perPage={10} rowKey={({ id }) => id}
        rows={status.moved.filter((one) => phaseOf(one) === "ended")} empty="No guest has migrated for balance." />
    </Section>
  );
}

export function BalancePage() {
  const route = useRoute();
  const asked = { goal: GOALS.find(([goal]) => goal === route.option("goal"))?.[0], eagerness: route.option("eagerness") };
  const options: BalancePlanRequest = { goal: asked.goal, eagerness: asked.eagerness ? Number(asked.eagerness) : undefined };
  const status = usePoll({ do: "balance-status" }, IDLE_MS, GATHER_TIMEOUT_MS,
    { cue: migrationCue(useDomain().held), waitMs: (now) => (isMigrating(now) ? 1000 : IDLE_MS) });
  const state = status.data;
  // A plan counts a migrating guest at its source, and would propose it again.
  const busy = status.held !== undefined && isMigrating(status.held);
  const plan = usePoll(busy ? null : { do: "balance-plan", ...options }, 10_000, PLAN_TIMEOUT_MS,
    { cue: `${state?.held?.by} ${state?.moved[0]?.id}` });

  const shown = plan.data;
  const obstacle = !state || !shown ? "There is no plan yet." : shown.moves.length === 0 ? "The plan has no migration." : approvalObstacle(state);
  const controls = (
    <div className="wd-row">
      <Choice label="Goal" choices={GOALS} value={asked.goal ?? status.held?.goal ?? ""} onChange={(goal) => go("balance", { ...asked, goal }, true)} />
      <Choice label="Eagerness" choices={EAGERNESS} value={asked.eagerness ?? String(status.held?.eagerness)}
        onChange={(eagerness) => go("balance", { ...asked, eagerness }, true)} />
      <Button variant="secondary" onClick={refreshAll}>Plan again</Button>
      <ActionButton label="Approve plan" command="balance-apply" variant="primary" disabled={obstacle} dialog={shown && <Approval plan={shown} options={options} />} />
    </div>
  );
  return (
    <Page title="Balance">
      <View poll={status}>
        {(now) => (
          <>
            <Mode status={now} />
            {now.applying && <Applied applying={now.applying} migrations={now.moved} />}
            {now.round.length > 0 && <Section title="Round under way"><Moves label="Migrations of the round" moves={now.round} /></Section>}
            {!busy && (
              <>
                <Section title="Plan" actions={controls}><View poll={plan}>{(made) => <Proposal plan={made} />}</View></Section>
                {shown && <Section title={shown.moves.length > 0 ? "Load now and after the plan" : "Load"}><Loads plan={shown} /></Section>}
              </>
            )}
            <History status={now} />
          </>
        )}
      </View>
    </Page>
  );
}
