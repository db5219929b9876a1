// Buttons that change something, and their confirmations. The open dialog belongs to the console,
// not to its button, so that it stays while the page behind it changes.
import {
  Alert, Button, Form, FormGroup, Modal, ModalBody, ModalFooter, ModalHeader, TextInput, Tooltip, type ButtonProps,
} from "@patternfly/react-core";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { ask, asFailure, Failure, type Command, type Reply, type Request } from "../link/daemon";
import { untilReady, USUAL_WAIT_MS } from "../link/not-yet";
import { refreshAll } from "../link/poll";
import { obstacle, useSession } from "../link/session";
import { Store, useStore } from "../store";
import { Boundary } from "./boundary";
import { Words } from "./layout";
import { notify } from "./notices";
import { ErrorNote } from "./view";

export const ACTION_TIMEOUT_MS = 60_000;
const openDialog = new Store<ReactNode>(null);
let opened = 0;

// By its key, a dialog inherits neither the fields nor the failure of the one before it.
function showDialog(dialog: ReactNode): void {
  openDialog.set(<Boundary key={++opened}>{dialog}</Boundary>);
}

export function closeDialog(): void {
  openDialog.set(null);
}

// The end of a long dialog may be out of sight.
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: "nearest" });
}

export function Dialogs() {
  return useStore(openDialog);
}

interface ButtonFacts {
  /** The button's text. */
  label: string;
  /** Its accessible name, where the text does not say what it acts on: "Stop g1". */
  name?: string;
  /** The command whose role it needs. */
  command: Command;
  /** A <Confirm>, or a component that renders one. */
  dialog: ReactNode;
  /** Another reason why it cannot be used now. */
  disabled?: string;
  variant?: ButtonProps["variant"];
  isDanger?: boolean;
  small?: boolean;
  /** It stands beside a problem: shown only if `labels` has its label, and then with its subject. */
  remedy?: { labels: string[]; subject: string };
}

/** A disabled one can still be focused, and says why it is disabled. */
export function ActionButton(facts: ButtonFacts) {
  const { command, dialog, disabled, variant = "secondary", isDanger, remedy } = facts;
  const why = obstacle(useSession(), command) ?? disabled;
  const ref = useRef<HTMLButtonElement>(null);
  if (remedy && !remedy.labels.includes(facts.label)) return null;
  const label = remedy ? `${facts.label}: ${remedy.subject}` : facts.label;
  const name = remedy ? `Remedy: ${label}` : facts.name;
  const small = facts.small || remedy !== undefined;
  return (
    <>
      <Button ref={ref} variant={variant} isDanger={isDanger} size={small ? "sm" : undefined} aria-label={name}
        aria-haspopup="dialog" aria-description={why} isAriaDisabled={why !== undefined} onClick={() => showDialog(dialog)}>
        {label}
      </Button>
      {why !== undefined && <Tooltip triggerRef={ref} content={why} aria="none" />}
    </>
  );
}

interface ConfirmFacts<C extends Command, T> {
  /** The dialog's heading and accessible name: "Stop g1?" */
  title: string;
  /** The text of the button that confirms. */
  confirm: string;
  /** The guest that the request names by its UUID; an error names it as people do. */
  guest?: { uuid: string; name: string };
  /** The text of the button that declines, where "Cancel" would be ambiguous. */
  dismiss?: string;
  /** What is asked on confirmation; or a function that asks, for several requests. */
  action: Request<C> | (() => Promise<T>);
  /** The notice of success. */
  done: string | ((result: NoInfer<Reply<C> | T>) => string);
  /** What will happen, and any fields. */
  children: ReactNode;
  onDone?: (result: NoInfer<Reply<C> | T>) => void;
  /** False while the fields are incomplete or the dry run is under way. */
  ready?: boolean;
  /** What has changed since the dialog opened, so that it no longer holds. */
  outdated?: string;
  /** Must be typed before the button works. */
  typed?: string;
  isDanger?: boolean;
  timeoutMs?: number;
  /** For how long it is repeated while wardomd answers "not yet". */
  waitMs?: number;
}

function inDoubt(failure: Failure): Failure {
  if (failure.kind === "answer" || failure.kind === "access") return failure;
  return new Failure(failure.kind, `${failure.message} It is not known whether this was carried out; check before you repeat it.`);
}

export function Confirm<C extends Command = never, T = never>(props: ConfirmFacts<C, T>) {
  const { title, confirm, action, done, children, onDone, ready = true, outdated, typed, isDanger, timeoutMs = ACTION_TIMEOUT_MS } = props;
  const { lost } = useSession();
  const [text, setText] = useState("");
  const [busy, setBusy] = useState(false);
  const [waiting, setWaiting] = useState<string>();
  const [error, setError] = useState<Failure>();
  const shown = useRef(true);
  useEffect(() => {
    shown.current = true;
    return () => {
      shown.current = false;
    };
  }, []);
  const possible = ready && !outdated && !busy && !lost && (typed === undefined || text === typed);

  const run = async () => {
    setBusy(true);
    setError(undefined);
    setWaiting(undefined);
    try {
      const result = await untilReady<Reply<C> | T>(typeof action === "function" ? action : () => ask(action, timeoutMs), props.waitMs ?? USUAL_WAIT_MS, setWaiting);
      notify("success", typeof done === "string" ? done : done(result));
      if (shown.current) {
        closeDialog();
        onDone?.(result);
      }
    } catch (thrown) {
      const failure = inDoubt(asFailure(thrown));
      const { guest } = props;
      if (guest) failure.message = failure.message.replaceAll(guest.uuid, () => guest.name);
      if (shown.current) setError(failure);
      else notify("danger", `Failed: ${title.replace(/\?$/, "")}`, failure.message);
    }
    setBusy(false);
    refreshAll();
  };

  return (
    <Modal isOpen variant="medium" position="top" onClose={closeDialog} aria-label={title}>
      <ModalHeader title={title} titleIconVariant={isDanger ? "warning" : undefined} />
      <ModalBody>
        <Form id="wd-dialog-form" className="wd-dialog" onSubmit={(event) => {
          event.preventDefault();
          if (possible) void run();
        }}>
          {children}
          {typed !== undefined && (
            <FormGroup label={`Type ${typed} to confirm`} fieldId="wd-typed">
              <TextInput id="wd-typed" autoComplete="off" value={text} onChange={(_event, value) => setText(value)} />
            </FormGroup>
          )}
          {busy && waiting && <Alert isInline role="status" variant="info" component="p" title="Waiting; keep the console open"><Words text={waiting} /></Alert>}
          {outdated && !busy && <div ref={reveal}><Alert isInline role="alert" variant="warning" component="p" title={`${outdated} Close this and look again.`} /></div>}
          {lost && !error && <Alert isInline role="alert" variant="danger" component="p" title="wardomd does not answer, so nothing can be done now." />}
          {error && <div ref={reveal}><ErrorNote error={error} title={error.answer ? "wardomd reports a failure" : error.kind === "answer" ? "Not done" : "No answer"} /></div>}
        </Form>
      </ModalBody>
      <ModalFooter>
        {/* The second half of a double click may land here, on a dialog that nobody has read. */}
        <Button type="submit" form="wd-dialog-form" variant={isDanger ? "danger" : "primary"} isDisabled={!possible} isLoading={busy || undefined}
          onClick={(event) => event.detail > 1 && event.preventDefault()}>
          {confirm}
        </Button>
        <Button variant="link" onClick={closeDialog}>{busy ? "Close and let it go on" : (props.dismiss ?? "Cancel")}</Button>
      </ModalFooter>
    </Modal>
  );
}
