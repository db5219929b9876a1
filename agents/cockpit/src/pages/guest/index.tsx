import { Page } from "../../parts/layout";

export function GuestPage() {
  return <Page title="Guest" />;
}
