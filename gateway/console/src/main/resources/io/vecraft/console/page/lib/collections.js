// The one list of collections that the header and the views share.
import { api } from "./api.js";
import { store } from "./store.js";
import { useEffect } from "./ui.js";

/** @type {{value: any[] | undefined, error: Error | undefined, loading: boolean}} */
const UNREAD = { value: undefined, error: undefined, loading: true };
const state = store(UNREAD);
let latest = /** @type {object | null} */ (null);

export async function refreshCollections() {
  const run = (latest = {});
  try {
    const { collections } = await api("GET", "v1/collections");
    if (run === latest) state.set({ value: collections, error: undefined, loading: false });
  } catch (error) {
    if (run === latest) state.set({ value: undefined, error: /** @type {Error} */ (error), loading: false });
  }
}

/** The next caller may see other collections. */
export function forgetCollections() {
  latest = null;
  state.set(UNREAD);
}

/** @returns {import("./load.js").Load<any[]>} */
export function useCollections() {
  useEffect(() => {
    if (!latest) void refreshCollections();
  }, []);
  return { ...state.use(), reload: refreshCollections };
}
