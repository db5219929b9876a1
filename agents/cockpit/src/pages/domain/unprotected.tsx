import { ProtectButton, useUnprotected } from "../../actions/protect";
import { Section } from "../../parts/layout";
import { HostLink } from "../../parts/links";
import { DataTable, type Column } from "../../parts/table";
import type { Domain } from "../../views/domain";

// Each look asks libvirt on every host.
const EVERY_MS = 30_000;

/** Guests that run, and that nothing would restart; on `host` alone if that is given. Nothing, if there is none. */
export function UnprotectedGuests({ domain, host }: { domain: Domain; host?: string }) {
  const running = useUnprotected(EVERY_MS, String(domain.guests.length)).data?.running ?? [];
  const rows = running.filter((guest) => host === undefined || guest.host === host);
  if (rows.length === 0) return null;
  const columns: Column<(typeof rows)[number]>[] = [
    { title: "Guest", value: (guest) => guest.name },
    { title: "Host", value: (guest) => guest.host, render: (guest) => <HostLink name={guest.host} /> },
    { title: "Actions", isActions: true, render: (guest) => <ProtectButton domain={domain} preset={guest.name} name={`Protect ${guest.name}`} /> },
  ];
  return (
    <Section title="Unprotected guests">
      <p>These run, and stay off if their host dies.</p>
      <DataTable label="Unprotected guests" columns={columns} rows={rows} rowKey={(guest) => String(rows.indexOf(guest))} sortBy="Guest" empty="" />
    </Section>
  );
}
