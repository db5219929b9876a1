import { Page } from "../../parts/layout";

export function SitePage() {
  return <Page title="Site" />;
}
