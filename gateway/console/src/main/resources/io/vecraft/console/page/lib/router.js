// The address is #/VIEW?name=value. A fragment reaches neither the server's log nor a proxy's.
import { store } from "./store.js";

/**
 * @typedef {Record<string, string | undefined>} Params
 * @typedef {Record<string, string | number | null | undefined>} Changes an empty value removes the parameter
 * @typedef {{view: string, params: Params}} Route
 */

/** @returns {Route} */
function read() {
  const [, view, query] = /^#\/([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return { view: view || "start", params: Object.fromEntries(new URLSearchParams(query)) };
}

export const currentRoute = store(read());
addEventListener("hashchange", () => currentRoute.set(read()));

/**
 * @param {string} view
 * @param {Changes} [params]
 */
export function href(view, params = {}) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) {
    if (value !== null && value !== undefined && value !== "") query.set(name, String(value));
  }
  return `#/${view}${query.size ? `?${query}` : ""}`;
}

/**
 * @param {string} view
 * @param {Changes} [params]
 * @param {{replace?: boolean}} [options] with `replace`, Back skips the present address
 */
export function go(view, params, { replace = false } = {}) {
  const target = href(view, params);
  if (target === location.hash) return;
  history[replace ? "replaceState" : "pushState"](null, "", target);
  currentRoute.set(read());
}

/**
 * The address of the present view with other parameters.
 * @param {Changes} changes
 */
export function hrefWith(changes) {
  const { view, params } = currentRoute.get();
  return href(view, { ...params, ...changes });
}

/**
 * @param {Changes} changes
 * @param {{replace?: boolean}} [options]
 */
export function update(changes, options) {
  const { view, params } = currentRoute.get();
  go(view, { ...params, ...changes }, options);
}

/**
 * The parameters that stay when the view changes: the collection and the search.
 * @param {Params} params
 */
export function carried({ c, tenant, q, prefix, filter, like, using, mode }) {
  return { c, tenant, q, prefix, filter, like, using, mode };
}

/**
 * The number of the page, from 1.
 * @param {Params} params
 * @param {number} last
 */
export function pageOf(params, last) {
  return Math.max(1, Math.min(last, Math.floor(Number(params.page)) || 1));
}
