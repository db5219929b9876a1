import CheckCircleIcon from "@patternfly/react-icons/dist/esm/icons/check-circle-icon";
import ExclamationCircleIcon from "@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon";
import ExclamationTriangleIcon from "@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon";
import InfoCircleIcon from "@patternfly/react-icons/dist/esm/icons/info-circle-icon";
import InProgressIcon from "@patternfly/react-icons/dist/esm/icons/in-progress-icon";
import MinusCircleIcon from "@patternfly/react-icons/dist/esm/icons/minus-circle-icon";
import QuestionCircleIcon from "@patternfly/react-icons/dist/esm/icons/outlined-question-circle-icon";
import { toneOf, type Tone } from "../text/tones";

const ICONS = {
  bad: ExclamationCircleIcon,
  warning: ExclamationTriangleIcon,
  busy: InProgressIcon,
  unknown: QuestionCircleIcon,
  info: InfoCircleIcon,
  off: MinusCircleIcon,
  good: CheckCircleIcon,
};

/** A state as an icon and a word. Without `tone`, the word decides it. */
export function StateLabel({ state, tone = toneOf(state) }: { state: string | null | undefined; tone?: Tone }) {
  const Icon = ICONS[tone];
  return (
    <span className={`wd-state wd-${tone}`}>
      <Icon />
      {state ?? "unknown"}
    </span>
  );
}
