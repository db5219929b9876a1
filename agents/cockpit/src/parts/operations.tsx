import { Alert } from "@patternfly/react-core";
import { formatTime } from "../text/format";
import type { Domain } from "../views/domain";
import { Words } from "./layout";

/** Each operation in progress, with the problems that it causes. */
export function Operations({ domain: { operations = [], problems } }: { domain: Domain }) {
  return operations.map(({ id, kind, host, by, step, since_ms: sinceMs }) => (
    <Alert key={id} isInline variant="info" component="p" title={`In progress: ${kind.replaceAll("-", " ")}${host ? ` of ${host}` : ""}`}>
      <p>By {by}, since {formatTime(sinceMs)}{step && <>: <Words text={step} /></>}</p>
      {problems.filter(({ operation }) => operation === id).map(({ where, what }, index) => (
        <p key={index} className="wd-quiet">{where}: <Words text={what} /></p>
      ))}
    </Alert>
  ));
}
