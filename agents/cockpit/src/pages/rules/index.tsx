import { usePoll } from "../../link/poll";
import { Page, Section, Words } from "../../parts/layout";
import { GuestLinks } from "../../parts/links";
import { StateLabel } from "../../parts/state";
import { DataTable, type Column } from "../../parts/table";
import { View } from "../../parts/view";
import type { PlacementRule as Rule } from "../../views/interface";

const namesOf = (rule: Rule) => rule.guests.map(({ name }) => name);
const kindOf = ({ kind, soft, apart_by: by }: Rule) => `${kind}${by ? ` by ${by}` : ""}${soft ? ", if possible" : ""}`;

const COLUMNS: Column<Rule>[] = [
  { title: "Rule", value: kindOf },
  { title: "Group, hosts or labels", value: (rule) => rule.name },
  { title: "Guests", value: (rule) => namesOf(rule).join(", "), render: (rule) => <GuestLinks names={namesOf(rule)} /> },
  {
    title: "State",
    value: (rule) => (rule.broken ? `broken: ${rule.why}` : (rule.remark ?? "holds")),
    render: ({ broken, soft, why, remark }) => (remark ? <StateLabel state={remark} tone="info" /> :
      <><StateLabel state={broken ? "broken" : "holds"} tone={!broken ? "good" : soft ? "warning" : "bad"} /> {why}</>
    ),
  },
];

export function RulesPage() {
  const poll = usePoll({ do: "guest-rules" }, 2000);
  return (
    <Page title="Rules">
      <View poll={poll}>
        {(rules) => (
          <Section title="Placement rules">
            <DataTable label="Placement rules" columns={COLUMNS} rows={rules} rowKey={(rule) => String(rules.indexOf(rule))} sortBy="State"
              csv="rules.csv" empty="No guest has a placement rule." />
            <p className="wd-quiet"><Words text="Edit a rule on its guest's page, or select several guests on the page Domain. `wardomctl guest export` prints all rules as a file." /></p>
          </Section>
        )}
      </View>
    </Page>
  );
}
