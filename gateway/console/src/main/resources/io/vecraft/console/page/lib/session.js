// The tab's credential. Keys and passwords are exchanged for a token at once, and are never stored.
import { api, ApiError } from "./api.js";

const LIFE_S = 8 * 3600;
const CODE = /^#code=(.*)$/s;

/** Databases below different paths of one proxy share the tab's storage. */
const ENTRY = `vecraft-token:${location.pathname}`;

/** @typedef {{token: string, id?: string}} Held With an id, the token is the page's own to revoke. */

/** @type {Held | null} */
let current = stored();

/** Why the code in the address was refused. */
let codeProblem = "";

// A link with a code that is pasted into an open tab changes only the fragment.
addEventListener("hashchange", () => CODE.test(location.hash) && location.reload());

function stored() {
  try {
    return JSON.parse(sessionStorage.getItem(ENTRY) ?? "null");
  } catch {
    return null;
  }
}

/** @param {Held | null} credential */
function keep(credential) {
  current = credential && { token: credential.token, id: credential.id };
  codeProblem = "";
  try {
    if (current) sessionStorage.setItem(ENTRY, JSON.stringify(current));
    else sessionStorage.removeItem(ENTRY);
  } catch {
    // A browser that blocks storage asks again after a reload.
  }
}

export function token() {
  return current?.token ?? null;
}

export function forget() {
  if (current) keep(null);
}

export function refusedCode() {
  return codeProblem;
}

/**
 * Redeems the code in the address, if it has one.
 * @throws {ApiError} with status 401 if the server needs a credential and the tab has none
 */
export async function resume() {
  const code = CODE.exec(location.hash)?.[1];
  if (code !== undefined) {
    history.replaceState(null, "", "#/start");
    try {
      keep(await api("POST", "v1/codes/redeem", { body: { code }, headers: { Authorization: "" } }));
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 401)) throw error;
      codeProblem = "This link has been used, or has expired. Sign in here, or ask for a new link.";
    }
  }
  if (!current && (await api("GET", "console/about.json")).keys_required) {
    throw new ApiError(401, { code: "unauthenticated", message: "Sign in first." });
  }
}

/** @param {string} key an API key, or a token */
export async function signInWithKey(key) {
  if (!/^[ -~]+$/.test(key)) throw new Error("A key has only ASCII characters. Copy it again.");
  const headers = { Authorization: `Bearer ${key}` };
  if (/^(vt_|[\w-]+\.[\w-]+\.[\w-]+$)/.test(key)) {
    const caller = await api("GET", "v1/whoami", { headers });
    // A token is short-lived already, and cannot make another. The first key may have any form.
    if (caller.credential_id !== "bootstrap") return keep({ token: key });
  }
  try {
    keep(await api("POST", "v1/tokens", { headers, body: { name: "console", ttl_s: LIFE_S } }));
  } catch (error) {
    if (!(error instanceof ApiError && error.field === "ttl_s")) throw error;
    // The key expires sooner, and so does a token without a lifetime.
    keep(await api("POST", "v1/tokens", { headers, body: { name: "console" } }));
  }
}

/**
 * @param {string} name
 * @param {string} password
 */
export async function signInWithPassword(name, password) {
  keep(await api("POST", "v1/sessions", { body: { name, password, ttl_s: LIFE_S } }));
}

/** The tab forgets its token even if the server cannot be told to revoke it. */
export async function signOut() {
  const ended = current;
  keep(null);
  if (!ended?.id) return;
  const headers = { Authorization: `Bearer ${ended.token}` };
  await api("DELETE", `v1/tokens/${ended.id}`, { headers }).catch(() => {});
}
