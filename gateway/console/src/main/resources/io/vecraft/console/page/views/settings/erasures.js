import { Field, toast } from "../../components/controls.js";
import { Confirm } from "../../components/dialog.js";
import { Table } from "../../components/listing.js";
import { Loaded, Warnings } from "../../components/states.js";
import { Text } from "../../components/text.js";
import { api, change, writes } from "../../lib/api.js";
import { count, plural } from "../../lib/format.js";
import { useLoad } from "../../lib/load.js";
import { html, useState } from "../../lib/ui.js";

/**
 * @typedef {import("../../lib/types.js").Collection} Collection
 * @typedef {{place: string, state: string, until?: string, detail?: string}} Place
 * @typedef {{id: string, state: string, collection: string, scope: string, tenant?: string, records: number, reason?: string, places: Place[]}} Erasure
 * @typedef {{collection_id: number, records: number, archived: boolean, outside: string[], warnings?: import("../../lib/types.js").Warning[]}} Preview
 */

const PATH = "v1/erasures";

/** @param {{collection: Collection, tenant: string, onClose: () => void}} props */
export function EraseTenant({ collection, tenant, onClose }) {
  const [typed, setTyped] = useState("");
  const [reason, setReason] = useState("");
  const body = { collection: collection.name, scope: "tenant" };
  /** @type {import("../../lib/load.js").Load<Preview>} */
  const preview = useLoad((signal) => api("POST", `${PATH}/preview`, { body, tenant, signal }), []);
  const erase = async () => {
    if (!preview.value) throw new Error("What would be erased is not known yet.");
    if (typed.trim() !== tenant) throw new Error("Type the name of the tenant to erase it.");
    const { records } = await change("POST", PATH, { body: { ...body, collection_id: preview.value.collection_id, reason }, tenant });
    writes.set(writes.get() + 1);
    toast(`Hid ${plural(records, "record")}. The files are cleaned later.`);
  };
  /** @param {Preview} shown */
  const show = ({ records, archived, outside, warnings }) =>
    html`<p>
        This erases its ${plural(records, "record")} in <${Text} value=${collection.name} max=${80} />, with all earlier versions. No undo, time travel or
        snapshot brings them back.
      </p>
      <p class="muted">
        Ids, the name of the tenant and the reason stay.
        ${!archived && " There is no archive, so the older journal records of all collections go too: their older history, and the second copy of their data."}
        ${outside.map((copy) => ` Out of reach: ${copy}.`)}
      </p>
      <${Warnings} warnings=${warnings} />`;
  return html`<${Confirm} title=${html`Erase the tenant <${Text} value=${tenant} />?`} action="Erase tenant" onConfirm=${erase} onClose=${onClose}>
    <${Loaded} state=${preview} label="Counting its records">${show}<//>
    <${Field} label="Reason"><input maxlength="500" autocomplete="off" onInput=${(/** @type {any} */ event) => setReason(event.target.value)} /><//>
    <${Field} label="Its name, to confirm"><input autocomplete="off" onInput=${(/** @type {any} */ event) => setTyped(event.target.value)} /><//>
  <//>`;
}

/** @param {Erasure} erasure */
function awaited({ places }) {
  const first = places.find(({ state }) => state === "blocked") ?? places.find(({ state }) => state !== "clean");
  return first ? `${first.place}: ${first.detail}${first.until ? `, until ${new Date(first.until).toLocaleString()}` : ""}` : "";
}

/** @type {import("../../components/listing.js").Column<Erasure>[]} */
const COLUMNS = [
  { title: "Tenant", cell: ({ tenant = "" }) => html`<${Text} value=${tenant} />` },
  { title: "Scope", cell: ({ scope }) => scope },
  { title: "Records", class: "num", cell: ({ records }) => count(records) },
  { title: "Reason", cell: ({ reason = "" }) => html`<${Text} value=${reason} max=${80} />` },
  { title: "State", cell: ({ state }) => state },
  { title: "Waits for", cell: (erasure) => html`<${Text} value=${awaited(erasure)} max=${300} />` },
];

/**
 * Those of the database's latest erasures that are of the collection.
 * @param {{collection: Collection}} props
 */
export function Erasures({ collection }) {
  const [round, setRound] = useState(0);
  /** @type {import("../../lib/load.js").Load<{erasures: Erasure[]}>} */
  const state = useLoad((signal) => api("GET", PATH, { signal }), [round, writes.use()]);
  /** @param {{erasures: Erasure[]}} page */
  const show = ({ erasures }) => {
    const own = erasures.filter((erasure) => erasure.collection === collection.name);
    return (
      own.length > 0 &&
      html`<div class="row">
          <h3>Latest erasures</h3>
          <button type="button" class="quiet small" onClick=${() => setRound(round + 1)}>Refresh</button>
        </div>
        <${Table} label="Erasures" rows=${own} columns=${COLUMNS} />`
    );
  };
  return html`<${Loaded} state=${state} label="Loading the erasures">${show}<//>`;
}
