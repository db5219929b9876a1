import { Button } from "@patternfly/react-core";
import { useState } from "react";
import { ask, asFailure, type Request } from "../../link/daemon";
import { Page, Section } from "../../parts/layout";
import { notify } from "../../parts/notices";
import { go, useRoute } from "../../router";
import { downloadCsv } from "../../text/csv";
import { count } from "../../text/format";
import { argumentsOf, CSV_KEYS, FILTERS, readEntries, type EntryPage, type Filters, type Verification } from "./entries";
import { READ_TIMEOUT_MS, Trail } from "./trail";
import { Verified } from "./verify";

const MOST_DOWNLOADED = 50_000;
const MOST_TRIES = 10;
const VERIFY_TIMEOUT_MS = 600_000;

/** A button for a lengthy request that changes nothing. */
function TaskButton({ label, failure, task }: { label: string; failure: string; task: () => Promise<void> }) {
  const [busy, setBusy] = useState(false);
  const run = async () => {
    setBusy(true);
    try {
      await task();
    } catch (thrown) {
      notify("danger", failure, asFailure(thrown).message);
    }
    setBusy(false);
  };
  return <Button variant="secondary" isLoading={busy || undefined} isAriaDisabled={busy} onClick={() => void run()}>{label}</Button>;
}

/** A long download exceeds a user's rate, and then waits as wardomd asks. */
async function askAtAllowedRate(request: Request<"audit">): Promise<EntryPage> {
  for (let tries = 1; ; tries++) {
    try {
      return await ask(request, READ_TIMEOUT_MS);
    } catch (thrown) {
      const { refused, answer } = asFailure(thrown);
      if (refused !== "rate" || tries === MOST_TRIES) throw thrown;
      await new Promise((resolve) => setTimeout(resolve, Number(answer?.retry_after_ms) || 1000));
    }
  }
}

async function download(filters: Filters): Promise<void> {
  const askPage = (limit: number, cursor: string | null) =>
    askAtAllowedRate({ do: "audit", ...argumentsOf(filters), limit, cursor: cursor ?? undefined });
  const { entries, next, behind } = await readEntries(askPage, MOST_DOWNLOADED);
  downloadCsv("audit.csv", [[...CSV_KEYS], ...entries.map((entry) => CSV_KEYS.map((key) => entry[key]))]);
  const number = count(entries.length, "entry", "entries");
  if (next !== null) notify("danger", `audit.csv has only the newest ${number}`, "Set Until to the time of its last entry to download older ones.");
  else if (behind.length > 0) notify("danger", `audit.csv lacks entries of ${behind.join(", ")}`, "This host has not copied them yet. Download it again later.");
  else notify("success", `audit.csv has ${number}`);
}

export function AuditPage() {
  const route = useRoute();
  const filters: Filters = Object.fromEntries(FILTERS.map((key) => [key, route.option(key) || undefined]));
  const [verified, setVerified] = useState<{ result: Verification; atMs: number }>();
  const verify = async () => {
    setVerified(undefined);
    const result = await ask({ do: "audit-verify" }, VERIFY_TIMEOUT_MS);
    setVerified({ result, atMs: Date.now() });
  };
  const actions = (
    <>
      <TaskButton label="Verify" failure="The trail was not verified" task={verify} />
      <TaskButton label="Download CSV" failure="Nothing was downloaded" task={() => download(filters)} />
    </>
  );
  return (
    <Page title="Audit" actions={actions}>
      {verified && <Verified {...verified} />}
      <Section title="Changes and refusals in this domain">
        <Trail filters={filters} onApply={(chosen) => go("audit", chosen, true)} />
      </Section>
    </Page>
  );
}
