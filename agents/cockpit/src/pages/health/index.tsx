import { Page } from "../../parts/layout";

export function HealthPage() {
  return <Page title="Health" />;
}
