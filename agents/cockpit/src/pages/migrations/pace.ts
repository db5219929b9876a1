// Every host of the domain answers a request about migrations. So it is repeated quickly only while
// a guest migrates, and `domain`, which this host answers alone, tells when that begins.
import type { Domain } from "../../views/domain";
import { phaseOf, type Migration } from "./migration";

const ACTIVE_MS = 1000;
const QUEUED_MS = 3000;
/** `domain` knows nothing of the queue, so a request that has to wait shows this late. */
export const IDLE_MS = 10_000;

export function waitAfter(migrations: Pick<Migration, "state">[]): number {
  const phases = migrations.map(phaseOf);
  return phases.includes("active") ? ACTIVE_MS : phases.includes("queued") ? QUEUED_MS : IDLE_MS;
}

interface Signs {
  migrations: Domain["migrations"];
  hosts: Pick<Domain["hosts"][number], "state" | "health">[];
  guests: Pick<Domain["guests"][number], "owner">[];
}

/** Changes when a migration begins or ends, even one too short to be seen, or a host is to be emptied. */
export function migrationCue(domain: Signs | undefined): string | undefined {
  return domain && JSON.stringify([domain.migrations, domain.hosts.map(({ state, health }) => [state, health]), domain.guests.map(({ owner }) => owner)]);
}
