import { may, maySomewhere } from "../lib/caller.js";
import { carried, href } from "../lib/router.js";
import { token } from "../lib/session.js";
import { dark, toggleTheme } from "../lib/theme.js";
import { html } from "../lib/ui.js";
import { Icon } from "./icon.js";
import { Text } from "./text.js";

const READ = ["records.read"];

/** @type {Record<string, {title: string, icon: string, needs?: string[]}>} A view of a collection needs one of some permissions on it. */
export const VIEWS = {
  start: { title: "Collections", icon: "collections" },
  search: { title: "Search", icon: "search", needs: READ },
  time: { title: "Time", icon: "clock", needs: READ },
  records: { title: "Records", icon: "table", needs: [...READ, "records.history"] },
  map: { title: "Map", icon: "map", needs: READ },
  quality: { title: "Quality", icon: "bars", needs: READ },
  settings: { title: "Settings", icon: "settings", needs: ["collection.read"] },
  system: { title: "System", icon: "system" },
};

const OF_THE_SYSTEM = ["cluster.read", "cluster.manage", "journal.read", "access.read", "access.manage", "audit.read"];

/**
 * @typedef {import("../lib/router.js").Route} Route
 * @typedef {import("../lib/caller.js").Caller} Caller
 */

/** @param {{route: Route, caller: Caller, onSignOut: () => void}} props */
export function Header({ route, caller, onSignOut }) {
  const isDark = dark.use();
  // The moment of Time is only what it compares the present with.
  const kept = { ...carried(route.params), at: route.view === "time" ? null : route.params.at };
  /** @param {string} view */
  const allowed = (view) =>
    VIEWS[view].needs?.some((permission) => maySomewhere(caller, permission)) ??
    (view === "start" || OF_THE_SYSTEM.some((permission) => may(caller, permission)));
  return html`<header class="top">
    <a class="brand" href=${href("start")} aria-label="Vecraft">
      <img src="console/icon.svg" alt="" width="24" height="24" /><span>Vecraft</span>
    </a>
    <nav aria-label="Views">
      ${Object.keys(VIEWS)
        .filter(allowed)
        .map(
          (view) =>
            html`<a href=${href(view, kept)} aria-current=${view === route.view ? "page" : undefined}>
              <${Icon} name=${VIEWS[view].icon} />${VIEWS[view].title}
            </a>`,
        )}
    </nav>
    <div class="account">
      ${token() &&
      html`<span class="muted small clip" title=${caller.grants.join(", ")}>
          <${Text} value=${caller.principal_name ?? caller.user ?? caller.principal} />
        </span>
        <button type="button" class="quiet small" onClick=${onSignOut}>Sign out</button>`}
      <button type="button" class="quiet square" aria-label="Dark theme" aria-pressed=${isDark} onClick=${toggleTheme}>
        <${Icon} name=${isDark ? "sun" : "moon"} />
      </button>
    </div>
  </header>`;
}
