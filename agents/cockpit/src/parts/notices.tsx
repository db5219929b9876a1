// What an action came to, shown in a corner and read out by screen readers.
import { Alert, AlertActionCloseButton, AlertGroup } from "@patternfly/react-core";
import { Store, useStore } from "../store";
import { Words } from "./layout";

interface Notice {
  id: number;
  variant: "success" | "danger";
  title: string;
  text?: string;
}

const notices = new Store<Notice[]>([]);
let lastId = 0;

/** A success goes away by itself; a failure stays until it is closed. */
export function notify(variant: Notice["variant"], title: string, text?: string): void {
  notices.set([...notices.get(), { id: ++lastId, variant, title, text }]);
}

export function Notices() {
  const remove = (id: number) => notices.set(notices.get().filter((notice) => notice.id !== id));
  return (
    <AlertGroup isToast isLiveRegion hasAnimations={false} aria-label="Notices" className="wd-notices">
      {useStore(notices).map(({ id, variant, title, text }) => (
        <Alert key={id} variant={variant} component="p" title={title} timeout={variant === "success"} onTimeout={() => remove(id)}
          actionClose={<AlertActionCloseButton onClose={() => remove(id)} />}>
          {text && <Words text={text} />}
        </Alert>
      ))}
    </AlertGroup>
  );
}
