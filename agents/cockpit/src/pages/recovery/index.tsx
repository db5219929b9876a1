import { Page } from "../../parts/layout";

export function RecoveryPage() {
  return <Page title="Recovery" />;
}
