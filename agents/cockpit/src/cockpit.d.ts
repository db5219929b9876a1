// What the console uses of Cockpit's base1/cockpit.js, which index.html loads.

interface CockpitChannel {
  send(data: Uint8Array): void;
  close(problem?: string): void;
  addEventListener(type: "message", listener: (event: unknown, data: Uint8Array) => void): void;
  addEventListener(type: "close", listener: (event: unknown, options: { problem?: string }) => void): void;
}

declare const cockpit: {
  channel(options: { payload: "stream"; unix: string; binary: true; superuser: "try" }): CockpitChannel;
  readonly transport: { control(command: "hint", options: { hint: string; data: boolean }): void };
  user(): Promise<{ name: string }>;
  readonly location: { path: string[]; options: Record<string, string | string[] | undefined>; go(href: string): void; replace(href: string): void };
  /** The browser's tab is hidden, or Cockpit shows another page. */
  readonly hidden: boolean;
  addEventListener(type: "locationchanged" | "visibilitychange", listener: () => void): void;
  removeEventListener(type: "locationchanged" | "visibilitychange", listener: () => void): void;
};
