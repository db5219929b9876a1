// Addresses are #/PAGE?OPTION=VALUE. Names travel as options, because Cockpit resolves "." and
// ".." in a path.
import { useSyncExternalStore } from "react";

export type PageName =
  | "site" | "domain" | "host" | "guest" | "rules" | "recovery" | "whatif" | "migrations" | "balance" | "health" | "tasks" | "audit";
export type Options = Record<string, string | string[] | undefined>;

export function href(page: PageName, options: Options = {}): string {
  const query = Object.entries(options).flatMap(([key, values]) =>
    [values ?? []].flat().map((value) => `${key}=${encodeURIComponent(value)}`));
  return `#/${page}${query.length > 0 ? "?" : ""}${query.join("&")}`;
}

/** With `replace`, Back skips the present address: for filters and the like. */
export function go(page: PageName, options: Options = {}, replace = false): void {
  const address = href(page, options).slice(1);
  if (replace) cockpit.location.replace(address);
  else cockpit.location.go(address);
}

export interface Route {
  page: string;
  option(name: string): string | undefined;
  /** All values of an option that is given several times. */
  options(name: string): string[];
}

function subscribe(listener: () => void): () => void {
  cockpit.addEventListener("locationchanged", listener);
  return () => cockpit.removeEventListener("locationchanged", listener);
}

function location(): Pick<typeof cockpit.location, "path" | "options"> {
  try {
    return cockpit.location;
  } catch {
    return { path: ["unreadable"], options: {} }; // a broken percent escape
  }
}

export function useRoute(): Route {
  useSyncExternalStore(subscribe, () => window.location.hash);
  const { path, options } = location();
  const all = (name: string) => [options[name] ?? []].flat();
  return { page: path[0] ?? "site", option: (name) => all(name)[0], options: all };
}
