// Light or dark, as Cockpit's session menu says.
import { Store } from "./store";

export const darkTheme = new Store(false);

export function followTheme(): void {
  const system = window.matchMedia("(prefers-color-scheme: dark)");
  const apply = () => {
    const style = localStorage.getItem("shell:style") ?? "auto";
    const dark = style === "dark" || (style === "auto" && system.matches);
    document.documentElement.classList.toggle("pf-v6-theme-dark", dark);
    darkTheme.set(dark);
  };
  window.addEventListener("storage", apply);
  system.addEventListener("change", apply);
  apply();
}
