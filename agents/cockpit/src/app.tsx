import { Nav, NavItem, NavList } from "@patternfly/react-core";
import { useEffect, useRef, type ComponentType } from "react";
import { useSession } from "./link/session";
import { Lost } from "./lost";
import { AuditPage } from "./pages/audit";
import { BalancePage } from "./pages/balance";
import { DomainPage } from "./pages/domain";
import { GuestPage } from "./pages/guest";
import { HealthPage } from "./pages/health";
import { HostPage } from "./pages/host";
import { MigrationsPage } from "./pages/migrations";
import { RecoveryPage } from "./pages/recovery";
import { RulesPage } from "./pages/rules";
import { SitePage } from "./pages/site";
import { TasksPage } from "./pages/tasks";
import { WhatIfPage } from "./pages/whatif";
import { closeDialog, Dialogs } from "./parts/action";
import { Boundary } from "./parts/boundary";
import { Page } from "./parts/layout";
import { Notices } from "./parts/notices";
import { Loading } from "./parts/view";
import { href, useRoute, type PageName } from "./router";

// A page without a label has no tab; it is reached from the page that it is `under`.
const PAGES: { name: PageName; Content: ComponentType; label?: string; under?: PageName }[] = [
  { name: "site", Content: SitePage, label: "Site" },
  { name: "domain", Content: DomainPage, label: "Domain" },
  { name: "host", Content: HostPage, under: "domain" },
  { name: "guest", Content: GuestPage, under: "domain" },
  { name: "rules", Content: RulesPage, label: "Rules" },
  { name: "recovery", Content: RecoveryPage, label: "Recovery" },
  { name: "whatif", Content: WhatIfPage, label: "What if" },
  { name: "migrations", Content: MigrationsPage, label: "Migrations" },
  { name: "balance", Content: BalancePage, label: "Balance" },
  { name: "health", Content: HealthPage, label: "Health" },
  { name: "tasks", Content: TasksPage, label: "Tasks" },
  { name: "audit", Content: AuditPage, label: "Audit" },
];

export function App() {
  const { identity, lost } = useSession();
  const route = useRoute();
  const page = PAGES.find(({ name }) => name === route.page);
  const place = JSON.stringify([route.page, ...["domain", "name", "uuid", "id"].map((key) => route.option(key))]);

  // As after loading a new document: start at the top, where a screen reader finds the heading.
  const main = useRef<HTMLElement>(null);
  const lastPlace = useRef(place);
  useEffect(() => {
    if (lastPlace.current === place) return;
    lastPlace.current = place;
    closeDialog();
    window.scrollTo(0, 0);
    main.current?.querySelector("h1")?.focus({ preventScroll: true });
  }, [place]);

  return (
    <>
      <header className="wd-head">
        <Nav variant="horizontal-subnav" aria-label="Wardom">
          <NavList>
            {PAGES.filter(({ label }) => label).map(({ name, label }) => (
              <NavItem key={name} to={href(name)} isActive={name === (page?.under ?? page?.name)}>{label}</NavItem>
            ))}
          </NavList>
        </Nav>
        {identity && !lost && <p className="wd-quiet" aria-label="Session" role="status">{identity.user} on {identity.host}, role {identity.role}</p>}
      </header>
      <main className="wd-main" ref={main}>
        {lost ? <Lost lost={lost} self={identity?.host} /> : !identity && <Loading />}
        {identity && (
          <div hidden={lost !== undefined}>
            <Boundary key={place}>
              {page ? <page.Content /> : <Page title="No such page"><a href={href("site")}>Go to the site</a></Page>}
            </Boundary>
          </div>
        )}
      </main>
      <Dialogs />
      <Notices />
    </>
  );
}
