import { Toast } from "./components/controls.js";
import { Header, VIEWS } from "./components/header.js";
import { ChangeWarnings, Empty, Failed, Loading } from "./components/states.js";
import { api, ApiError, changeWarnings, refusal } from "./lib/api.js";
import { forgetCollections } from "./lib/collections.js";
import { useLoad } from "./lib/load.js";
import { currentRoute, href } from "./lib/router.js";
import { forget, resume, signOut } from "./lib/session.js";
import { html, useEffect, useErrorBoundary, useRef } from "./lib/ui.js";
import { SignIn } from "./views/signin/signin.js";

/** @type {Record<string, () => Promise<unknown>>} A view is fetched when it is first shown. */
const MODULES = {
  start: async () => (await import("./views/start/start.js")).Start,
  search: async () => (await import("./views/search/search.js")).Search,
  time: async () => (await import("./views/time/time.js")).TimeTravel,
  records: async () => (await import("./views/records/records.js")).Records,
  map: async () => (await import("./views/map/map.js")).RecordMap,
  quality: async () => (await import("./views/quality/quality.js")).Quality,
  settings: async () => (await import("./views/settings/settings.js")).Settings,
  system: async () => (await import("./views/system/system.js")).System,
};

/** @returns {Promise<{caller?: import("./lib/caller.js").Caller, reason?: string}>} no caller before the sign-in */
async function identify() {
  forgetCollections();
  changeWarnings.set([]);
  try {
    await resume();
    return { caller: await api("GET", "v1/whoami") };
  } catch (error) {
    if (error instanceof ApiError && error.status === 401) return {};
    throw error;
  }
}

export function App() {
  const route = currentRoute.use();
  const refused = refusal.use();
  const identity = useLoad(identify, []);
  useEffect(() => {
    if (refused) forget();
  }, [refused]);
  const identifyAgain = () => {
    refusal.set(null);
    identity.reload();
  };

  if (identity.error) return html`<main class="page"><${Failed} error=${identity.error} retry=${identity.reload} /></main>`;
  if (identity.loading) return html`<main><${Loading} /></main>`;
  const caller = identity.value?.caller;
  if (refused || !caller) {
    const reason = refused ? "Your session has ended. Sign in again." : undefined;
    return html`<main><${SignIn} reason=${reason} onSignedIn=${identifyAgain} /></main>`;
  }
  return html`<${Shell} route=${route} caller=${caller} onSignOut=${() => signOut().finally(identifyAgain)} />`;
}

/** @param {{route: import("./lib/router.js").Route, caller: object, onSignOut: () => void}} props */
function Shell({ route, caller, onSignOut }) {
  const main = useRef(/** @type {HTMLElement | null} */ (null));
  const known = Object.hasOwn(VIEWS, route.view);
  useEffect(() => {
    const view = known ? VIEWS[route.view] : undefined;
    document.title = [view?.title, view?.needs && route.params.c, "Vecraft"].filter(Boolean).join(" · ");
  }, [route]);
  useEffect(() => void scrollTo(0, 0), [route.view, route.params.page]);
  return html`<button type="button" class="skip" onClick=${() => main.current?.focus()}>Skip to the content</button>
    <${Header} route=${route} caller=${caller} onSignOut=${onSignOut} />
    <main ref=${main} tabindex="-1">
      <${ChangeWarnings} />
      ${known
        ? html`<${View} key=${route.view} route=${route} caller=${caller} />`
        : html`<${Empty} title="No such view"><a href=${href("start")}>Show the collections</a><//>`}
    </main>
    <${Toast} />`;
}

/** @param {{route: import("./lib/router.js").Route, caller: object}} props */
function View({ route, caller }) {
  const module = useLoad(MODULES[route.view], []);
  const [crash, recover] = useErrorBoundary((error) => console.error(error));
  useEffect(() => void (crash && recover()), [route]);
  const error = crash ?? module.error;
  // A browser remembers a module that failed to load, so only a new page can try again.
  if (error) return html`<div class="page"><${Failed} error=${error} retry=${() => location.reload()} /></div>`;
  return module.value ? html`<${module.value} route=${route} caller=${caller} />` : html`<${Loading} />`;
}
