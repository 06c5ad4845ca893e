import { Field, Pager } from "../../components/controls.js";
import { Dialog } from "../../components/dialog.js";
import { Table } from "../../components/listing.js";
import { Empty, Loaded } from "../../components/states.js";
import { LongText, Text } from "../../components/text.js";
import { entered } from "../../lib/action.js";
import { api } from "../../lib/api.js";
import { may } from "../../lib/caller.js";
import { dateTime, plural } from "../../lib/format.js";
import { stringify } from "../../lib/json.js";
import { useLoad } from "../../lib/load.js";
import { update } from "../../lib/router.js";
import { html, useState } from "../../lib/ui.js";

const PAGE = 50;

/** The feature level that the first query of the audit log raises a database to, for good. */
const AUDIT_LEVEL = 4;

const SPANS = [
  ["1", "Last hour"],
  ["24", "Last 24 hours"],
  ["168", "Last 7 days"],
  ["720", "Last 30 days"],
];
const KINDS = [
  ...["login", "login_failed", "unauthenticated", "denied", "change", "read", "bootstrap"],
  ...["tail_opened", "tail_closed", "journal_read", "audit_read", "started", "head", "stopped", "gap"],
];
const REFUSALS = ["login_failed", "unauthenticated", "denied", "gap"];

/** @typedef {import("../../lib/caller.js").Caller} Caller */

/**
 * Whether a query is known to leave the feature level as it is.
 * @param {Caller} caller
 * @param {AbortSignal} signal
 */
async function hasBegun(caller, signal) {
  // Only a custom role reads the log but not the cluster, and custom roles have that level.
  if (!may(caller, "cluster.read")) return true;
  const { partitions } = await api("GET", "v1/cluster", { signal });
  return partitions.some((/** @type {any} */ { feature_level }) => feature_level >= AUDIT_LEVEL);
}

/** @param {{route: import("../../lib/router.js").Route, caller: Caller}} props */
export function Audit({ route, caller }) {
  const begun = useLoad((signal) => hasBegun(caller, signal), []);
  const [agreed, setAgreed] = useState(false);
  const { hours = "1", kind = "", principal = "", collection = "" } = route.params;
  const conditions = { hours, kind, principal, collection };
  /** @param {boolean} recording */
  const show = (recording) =>
    recording || agreed
      ? html`<${Events} key=${stringify(conditions)} conditions=${conditions} caller=${caller} />`
      : html`<${Empty} title="The audit log has not begun" icon="clock">
          <p>
            It records logins, refusals and changes of access. Beginning it raises the database to feature level ${AUDIT_LEVEL}: earlier
            releases of Vecraft can then no longer open it. This cannot be undone.
          </p>
          <button type="button" class="primary" onClick=${() => setAgreed(true)}>Begin the audit log</button>
        <//>`;
  return html`<${Loaded} state=${begun} label="Loading the audit log">${show}<//>`;
}

/** @param {any} event */
function summaryOf({ kind, subject, details, operation, collection, count, reason, repeated, lost }) {
  return [
    subject && [details?.action, subject].filter(Boolean).join(" "),
    !subject && operation !== kind && operation,
    collection,
    count !== undefined && plural(count, "result"),
    reason,
    repeated && `${repeated} more like this`,
    lost && `${plural(lost, "event")} lost`,
  ]
    .filter(Boolean)
    .join(" · ");
}

/**
 * Names for the ids of keys and users, as far as the caller may list them.
 * @param {Caller} caller
 * @param {AbortSignal} signal
 * @returns {Promise<Map<string, string>>}
 */
async function namesOf(caller, signal) {
  const { keys } = may(caller, "access.manage") ? await api("GET", "v1/keys", { signal }) : { keys: [] };
  const { identities } = may(caller, "access.read") ? await api("GET", "v1/identities", { signal }) : { identities: [] };
  return new Map([...keys, ...identities].map(({ id, principal, name }) => [id ?? principal, name]));
}

/** @param {{conditions: Record<string, string>, caller: Caller}} props */
function Events({ conditions, caller }) {
  const { hours, ...equal } = conditions;
  // All pages of a query begin at the same time; the last cursor is that of the page that is shown.
  const [{ until, cursors }, setQuery] = useState({ until: Date.now(), cursors: /** @type {string[]} */ ([]) });
  const [opened, setOpened] = useState(/** @type {object | null} */ (null));
  const names = useLoad((signal) => namesOf(caller, signal), []).value;
  const state = useLoad(
    (signal) => {
      const from = new Date(Math.max(0, until - (Number(hours) || 1) * 3_600_000)).toISOString();
      const query = Object.entries({ ...equal, from, limit: String(PAGE), cursor: cursors.at(-1) ?? "" }).filter(([, value]) => value);
      return api("GET", `v1/audit?${query.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join("&")}`, { signal });
    },
    [until, cursors],
  );
  /** @param {SubmitEvent} event */
  const search = (event) => {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
    update(Object.fromEntries(Object.keys(conditions).map((name) => [name, entered(form, name)])));
    setQuery({ until: Date.now(), cursors: [] });
  };
  /** @type {import("../../components/listing.js").Column<any>[]} */
  const columns = [
    {
      title: "Time",
      class: "nowrap",
      cell: (event) => html`<button type="button" class="link num" onClick=${() => setOpened(event)}>${dateTime(Date.parse(event.time))}</button>`,
    },
    { title: "Kind", cell: ({ kind }) => html`<span class="badge ${REFUSALS.includes(kind) ? "warning" : ""}">${kind}</span>` },
    { title: "Who", class: "nowrap", cell: ({ principal = "" }) => html`<${Text} value=${names?.get(principal) ?? principal} max=${40} />` },
    { title: "What", class: "audit-what", cell: (event) => html`<${Text} value=${summaryOf(event)} />` },
    { title: "From", class: "nowrap roomy", cell: ({ address = "" }) => html`<span class="muted"><${Text} value=${address} max=${45} /></span>` },
  ];
  /** @param {{events: any[], cursor: string | null}} page */
  const show = ({ events, cursor }) =>
    html`${events.length > 0
        ? html`<${Table} label="Events" rows=${events} columns=${columns} />`
        : html`<p class="card muted">${cursor ? "No event so far. The next page searches further." : "No event matches."}</p>`}
      <${Pager}
        page=${cursors.length + 1}
        hasNext=${Boolean(cursor) && !state.loading}
        onPage=${(/** @type {number} */ page) => setQuery({ until, cursors: [...cursors, cursor ?? ""].slice(0, page - 1) })}
      >
        The oldest event comes first.
      <//>`;
  return html`<form class="audit-form" onSubmit=${search}>
      <${Field} label="Time"><select name="hours">${SPANS.map(([value, title]) => option(value, title, hours))}</select><//>
      <${Field} label="Kind"><select name="kind">${["", ...KINDS].map((kind) => option(kind, kind || "All", equal.kind))}</select><//>
      <${Field} label="User or id of a key"><input name="principal" defaultValue=${equal.principal} /><//>
      <${Field} label="Collection"><input name="collection" defaultValue=${equal.collection} /><//>
      <button>Show events</button>
    </form>
    <${Loaded} state=${state} label="Searching the audit log">${show}<//>
    ${opened &&
    html`<${Dialog} title="Event" wide onClose=${() => setOpened(null)}>
      <div class="mono"><${LongText} value=${stringify(opened, 2)} max=${4000} /></div>
    <//>`}`;
}

/**
 * The attribute, not the property, so that rendering does not undo a choice.
 * @param {string} value
 * @param {string} title
 * @param {string} chosen
 */
function option(value, title, chosen) {
  return html`<option value=${value} defaultSelected=${value === chosen}>${title}</option>`;
}
