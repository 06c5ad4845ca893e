import { store } from "./store.js";

const KEY = "vecraft.theme";
const system = matchMedia("(prefers-color-scheme: dark)");

/** Whether the page is dark now. */
export const dark = store(system.matches);

/** @type {string | null} */
let chosen = null;
try {
  chosen = localStorage.getItem(KEY);
} catch {
  // A browser that refuses storage follows the system.
}

export function applyTheme() {
  dark.set(chosen ? chosen === "dark" : system.matches);
  document.documentElement.dataset.theme = dark.get() ? "dark" : "light";
}

/** A choice that equals the system's is not kept, so the page follows the system again. */
export function toggleTheme() {
  const next = !dark.get();
  chosen = next === system.matches ? null : next ? "dark" : "light";
  applyTheme();
  try {
    if (chosen) localStorage.setItem(KEY, chosen);
    else localStorage.removeItem(KEY);
  } catch {
    // The choice then lasts until the page is loaded again.
  }
}

system.addEventListener("change", applyTheme);
