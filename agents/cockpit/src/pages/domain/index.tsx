import { Page } from "../../parts/layout";

export function DomainPage() {
  return <Page title="Domain" />;
}
