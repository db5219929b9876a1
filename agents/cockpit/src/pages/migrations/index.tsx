import { Page } from "../../parts/layout";

export function MigrationsPage() {
  return <Page title="Migrations" />;
}
