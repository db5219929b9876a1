import { Page } from "../../parts/layout";

export function AuditPage() {
  return <Page title="Audit" />;
}
