import { Page } from "../../parts/layout";

export function BalancePage() {
  return <Page title="Balance" />;
}
