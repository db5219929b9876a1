import { Alert, Spinner } from "@patternfly/react-core";
import type { ReactNode } from "react";
import type { Failure } from "../link/daemon";
import type { Poll } from "../link/poll";
import { Words } from "./layout";

export function Loading() {
  return <div className="wd-empty"><Spinner size="lg" aria-label="Loading" /></div>;
}

export function Empty({ children }: { children: ReactNode }) {
  return <p className="wd-empty">{children}</p>;
}

/** A failure, in wardomd's words if it gave any. */
export function ErrorNote({ error, title }: { error: Failure; title?: string }) {
  return (
    <Alert isInline role="alert" variant="danger" component="p" title={title ?? (error.refused ? "wardomd refused" : "This cannot be shown")}>
      <span className="wd-lines"><Words text={error.message} /></span>
    </Alert>
  );
}

/** Shows a poll's current answer through `children`; otherwise its error, or that it is loading. */
export function View<T>({ poll, children }: { poll: Poll<T>; children: (data: T) => ReactNode }) {
  const current = poll.data !== undefined;
  return (
    <>
      {poll.error ? <ErrorNote error={poll.error} /> : !current && <Loading />}
      {poll.held !== undefined && <div className="wd-stack" hidden={!current}>{children(poll.held)}</div>}
    </>
  );
}
