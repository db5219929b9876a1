import { Page } from "../../parts/layout";

export function HostPage() {
  return <Page title="Host" />;
}
