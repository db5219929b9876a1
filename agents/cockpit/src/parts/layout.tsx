import {
  Card, CardBody, CardHeader, CardTitle, DescriptionList, DescriptionListDescription, DescriptionListGroup,
  DescriptionListTerm, Title,
} from "@patternfly/react-core";
import { useId, type ReactNode } from "react";

interface Titled {
  title: string;
  actions?: ReactNode;
  children?: ReactNode;
}

/** A page: its heading (h1), what stands `beside` that, its buttons, and its sections. */
export function Page({ title, beside, actions, children }: Titled & { beside?: ReactNode }) {
  return (
    <div className="wd-stack">
      <div className="wd-page-head">
        <Title headingLevel="h1" size="2xl" tabIndex={-1}>{title}</Title>
        {beside}
        {actions && <div className="wd-row wd-end">{actions}</div>}
      </div>
      {children}
    </div>
  );
}

/** A card with a heading (h2): a region named `title`. */
export function Section({ title, actions, children }: Titled) {
  const id = useId();
  return (
    <Card component="section" aria-labelledby={id} isCompact className="wd-section">
      <CardHeader>
        <div className="wd-row">
          <CardTitle component="h2"><span id={id}>{title}</span></CardTitle>
          {actions && <div className="wd-row wd-end">{actions}</div>}
        </div>
      </CardHeader>
      <CardBody>{children}</CardBody>
    </Card>
  );
}

/** Terms and their values. One whose value is null, undefined, false or "" is left out. */
export function Facts({ facts }: { facts: [term: string, value: ReactNode][] }) {
  return (
    <DescriptionList className="wd-facts" isHorizontal isCompact horizontalTermWidthModifier={{ default: "16ch" }}>
      {facts.filter(([, value]) => value != null && value !== false && value !== "").map(([term, value]) => (
        <DescriptionListGroup key={term}>
          <DescriptionListTerm>{term}</DescriptionListTerm>
          <DescriptionListDescription>{value}</DescriptionListDescription>
        </DescriptionListGroup>
      ))}
    </DescriptionList>
  );
}

/** A sentence of wardomd's, with its `commands` set as code. */
export function Words({ text }: { text: string | null | undefined }) {
  return (text ?? "").split(/`([^`]+)`/).map((part, index) => (index % 2 === 1 ? <code key={index}>{part}</code> : part));
}
