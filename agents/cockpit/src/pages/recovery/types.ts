// The results of `timeline` and `timeline-list`.

import type { GuestOutage } from "../../views/interface";

export type { GuestOutage as Outage, ListedRecovery, Timeline, TimelineStep as Step } from "../../views/interface";
export type Bound = GuestOutage["down_bound"];
