import { createRoot } from "react-dom/client";
import "./console.css";
import { App } from "./app";
import { watchLink } from "./link/session";
import { followTheme } from "./theme";

followTheme();
watchLink();
const root = document.getElementById("console");
if (root) createRoot(root).render(<App />);
