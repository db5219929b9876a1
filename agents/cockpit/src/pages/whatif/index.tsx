import { Page } from "../../parts/layout";

export function WhatIfPage() {
  return <Page title="WhatIf" />;
}
