import { CopyButton, Field, toast } from "../../components/controls.js";
import { Confirm, Dialog } from "../../components/dialog.js";
import { Icon } from "../../components/icon.js";
import { Listing } from "../../components/listing.js";
import { Empty, Failed, Loaded, Notice } from "../../components/states.js";
import { Text, Time } from "../../components/text.js";
import { entered, useSubmit } from "../../lib/action.js";
import { api } from "../../lib/api.js";
import { may } from "../../lib/caller.js";
import { useCollections } from "../../lib/collections.js";
import { useLoad } from "../../lib/load.js";
import { token } from "../../lib/session.js";
import { html, useState } from "../../lib/ui.js";
import { Badges } from "./badges.js";

const DAY_MS = 86_400_000;

/** @type {Record<string, string>} The roles that every database has. */
const ROLES = {
  search: "Searches and reads records.",
  read: "Searches, and reads records, their history and the journal.",
  write: "Reads, writes and deletes records.",
  admin: "May do everything.",
  auditor: "Reads the audit log and the history of records.",
  operator: "Manages nodes, the archive and snapshots, but sees no records.",
};

/** @typedef {import("../../lib/caller.js").Caller} Caller */

/** @param {{caller: Caller}} props */
export function Keys({ caller }) {
  const state = useLoad((signal) => api("GET", "v1/keys", { signal }), []);
  const [creating, setCreating] = useState(false);
  const [revoked, setRevoked] = useState(/** @type {any} */ (null));
  const create = html`<button type="button" class="primary" onClick=${() => setCreating(true)}><${Icon} name="plus" />New key</button>`;
  /** @type {import("../../components/listing.js").Column<any>[]} */
  const columns = [
    { title: "Name", class: "key-name", cell: ({ name, owner }) => html`<${Text} value=${name} />${owner && html` <span class="muted">of <${Text} value=${owner} /></span>`}` },
    { title: "Id", class: "nowrap roomy", cell: ({ id }) => html`<span class="mono muted">${id}</span>` },
    { title: "Grants", cell: ({ grants }) => html`<${Badges} names=${grants} />` },
    { title: "Last used", class: "nowrap roomy", cell: ({ last_used }) => (last_used ? html`<${Time} value=${last_used} />` : "never") },
    { title: "Expires", class: "nowrap roomy", cell: ({ expires }) => expiry(expires) },
    {
      title: "Actions",
      unnamed: true,
      class: "row-action",
      cell: (key) => html`<button type="button" class="quiet small" aria-label=${`Revoke ${key.name}`} onClick=${() => setRevoked(key)}>Revoke</button>`,
    },
  ];
  /** @param {{keys: any[]}} list */
  const show = ({ keys }) =>
    keys.length === 0
      ? html`<${Empty} title="No keys yet" icon="key"><p>Give each program a key with only the rights that it needs.</p>${create}<//>`
      : html`<div class="spread"><p class="muted">${token() && "The first key, in the server's file, is not listed."}</p>${create}</div>
          <${Listing} label="Keys" rows=${keys} columns=${columns} words=${(/** @type {any} */ key) => [key.name, key.id, ...key.grants].join(" ")} />`;
  return html`${!token() && html`<${Notice}>This server also answers calls without a key. Start it with <code>--require-keys</code> to refuse them.<//>`}
    <${Loaded} state=${state} label="Loading the keys">${show}<//>
    ${creating && html`<${NewKey} caller=${caller} onCreated=${state.reload} onClose=${() => setCreating(false)} />`}
    ${revoked && html`<${Revoke} apiKey=${revoked} caller=${caller} onRevoked=${state.reload} onClose=${() => setRevoked(null)} />`}`;
}

/** @param {string} [expires] */
function expiry(expires) {
  if (!expires) return "never";
  return Date.parse(expires) <= Date.now() ? html`<span class="badge warning">Expired</span>` : html`<${Time} value=${expires} />`;
}

/** @param {{caller: Caller, onCreated: () => void, onClose: () => void}} props */
function NewKey({ caller, onCreated, onClose }) {
  const [secret, setSecret] = useState("");
  const [role, setRole] = useState("read");
  const collections = useCollections().value ?? [];
  const listed = useLoad(async (signal) => (may(caller, "access.read") ? (await api("GET", "v1/roles", { signal })).roles : []), []);
  /** @type {any[]} */
  const custom = (listed.value ?? []).filter((/** @type {any} */ { name }) => !Object.hasOwn(ROLES, name));
  const { busy, error, onSubmit } = useSubmit(async (form) => {
    const [place, days] = [entered(form, "place"), Number(form.get("days"))];
    const expires = days ? new Date(Date.now() + days * DAY_MS).toISOString() : undefined;
    const body = { name: entered(form, "name"), grants: [place ? `${role}:${place}` : role], expires };
    setSecret((await api("POST", "v1/keys", { body })).key);
    onCreated();
  });
  if (secret) {
    return html`<${Dialog} title="Copy the key now" onClose=${onClose}>
      <p>It is shown this once. The server keeps only its hash.</p>
      <pre class="code secret">${secret}</pre>
      <div class="actions"><${CopyButton} text=${secret} /><button type="button" class="primary small" onClick=${onClose}>Done</button></div>
    <//>`;
  }
  return html`<${Dialog} title="New key" onClose=${onClose}>
    <form class="stack" onSubmit=${onSubmit}>
      <${Field} label="Name"><input name="name" required autofocus maxlength="128" autocomplete="off" placeholder="What it is for" /><//>
      <${Field} label="Role" hint=${custom.find(({ name }) => name === role)?.permissions.join(", ") ?? ROLES[role]}>
        <select value=${role} onChange=${(/** @type {any} */ event) => setRole(event.target.value)}>
          ${[...Object.keys(ROLES), ...custom.map(({ name }) => name)].map((name) => html`<option value=${name}>${name}</option>`)}
        </select>
      <//>
      <${Field} label="Collections" hint=${html`A name, <code>prefix-*</code> or <code>name/tenant</code>.`}>
        <input name="place" list="key-places" autocomplete="off" placeholder="All, and the cluster" />
      <//>
      <datalist id="key-places">${collections.map(({ name }) => html`<option value=${name}></option>`)}</datalist>
      <${Field} label="Expires">
        <select name="days">
          <option value="">Never</option>
          ${[7, 30, 90, 365].map((days) => html`<option value=${days}>In ${days} days</option>`)}
        </select>
      <//>
      ${error && html`<${Failed} error=${error} />`}
      <div class="actions">
        <button type="button" onClick=${onClose}>Cancel</button>
        <button class="primary" disabled=${busy}>Create key</button>
      </div>
    </form>
  <//>`;
}

/** @param {{apiKey: any, caller: Caller, onRevoked: () => void, onClose: () => void}} props */
function Revoke({ apiKey, caller, onRevoked, onClose }) {
  const revoke = async () => {
    await api("DELETE", `v1/keys/${encodeURIComponent(apiKey.id)}`);
    toast("Key revoked");
    onRevoked();
  };
  return html`<${Confirm} title=${html`Revoke <${Text} value=${apiKey.name} max=${80} />?`} action="Revoke key" onConfirm=${revoke} onClose=${onClose}>
    <p>Programs that use this key, or a token made with it, lose their access at once. The key cannot be brought back.</p>
    ${apiKey.id === caller.principal && html`<${Notice} kind="warning">You are signed in with this key.<//>`}
  <//>`;
}
