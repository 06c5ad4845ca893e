// The frame of every view of a collection: which collection and tenant, their definition, and the open record.
import { api, collectionPath, writes } from "../lib/api.js";
import { may, rightsOn } from "../lib/caller.js";
import { useCollections } from "../lib/collections.js";
import { fieldsOf, layoutOf } from "../lib/fields.js";
import { count, cut, plural } from "../lib/format.js";
import { useLoad } from "../lib/load.js";
import { go, href, hrefWith, update } from "../lib/router.js";
import { html, useEffect, useMemo } from "../lib/ui.js";
import { RecordPanel } from "../views/records/panel.js";
import { Field } from "./controls.js";
import { VIEWS } from "./header.js";
import { Empty, Failed, Loaded, Loading } from "./states.js";
import { Text } from "./text.js";

/**
 * @typedef {import("../lib/router.js").Route} Route
 * @typedef {import("../lib/caller.js").Caller} Caller
 * @typedef {import("../lib/types.js").Collection} Collection
 *
 * @typedef {object} Scope
 * @property {Collection} collection
 * @property {string | undefined} tenant
 * @property {import("../lib/types.js").Hit[]} sample the first records
 * @property {import("../lib/fields.js").Field[]} fields
 * @property {ReturnType<typeof layoutOf>} layout
 * @property {(permission: string) => boolean} may
 * @property {(path: string, body: object, signal?: AbortSignal, read?: (text: string) => any) => Promise<any>} read
 * @property {(path: string, body: object) => Promise<any>} write afterwards, all views read again
 *
 * @typedef {{scope: Scope, params: import("../lib/router.js").Params}} ViewProps
 */

const SAMPLE = 30;
const TENANTS_LISTED = 60;

/**
 * @param {string} name
 * @param {string | undefined} wantedTenant
 * @param {Caller} caller
 * @param {AbortSignal} signal
 * @returns {Promise<{collection: Collection, ownTenants: string[], scope?: Scope}>} no scope while a tenant is missing
 */
async function open(name, wantedTenant, caller, signal) {
  const path = collectionPath(name);
  /** @type {Collection} */
  const collection = await api("GET", path, { tenant: wantedTenant, signal });
  const granted = rightsOn(caller, "records.read", collection.name).map((right) => right.tenant);
  const ownTenants = granted.includes(undefined) ? [] : [...new Set(/** @type {string[]} */ (granted).filter(Boolean))];
  const tenant = collection.tenancy ? (wantedTenant ?? (ownTenants.length === 1 ? ownTenants[0] : undefined)) : undefined;
  if (granted.length === 0 || (collection.tenancy && !tenant)) return { collection, ownTenants };

  /** @type {Scope["read"]} */
  const read = (below, body, abort, parse) => api("POST", `${path}/${below}`, { body, tenant, signal: abort, read: parse });
  /** @type {Scope["write"]} */
  const write = async (below, body) => {
    const answer = await read(below, { ...body, ack: "applied" });
    writes.set(writes.get() + 1);
    return answer;
  };
  const sample = (await read("query", { k: SAMPLE }, signal)).results;
  const fields = fieldsOf(collection, sample);
  /** @type {Scope["may"]} */
  const allowed = (permission) => may(caller, permission, collection.name, tenant ?? "");
  return { collection, ownTenants, scope: { collection, tenant, sample, fields, layout: layoutOf(fields), may: allowed, read, write } };
}

/** @param {{route: Route, caller: Caller, view: unknown, full?: boolean}} props `view` is a component with ViewProps */
export function InCollection(props) {
  const { c, tenant } = props.route.params;
  return html`<div class="page ${props.full ? "full" : ""}">
    ${c ? html`<${Opened} key=${`${c}/${tenant}`} name=${c} ...${props} />` : html`<${FirstCollection} ...${props} />`}
  </div>`;
}

/** @param {{route: Route, caller: Caller}} props */
function FirstCollection({ route, caller }) {
  const state = useCollections();
  const first = state.value?.find((collection) => may(caller, "records.read", collection.name));
  useEffect(() => {
    if (first) update({ c: first.name }, { replace: true });
  }, [first]);
  return html`<h1 class="sr-only">${VIEWS[route.view].title}</h1>
    <${Loaded} state=${state}>
      ${() =>
        !first &&
        html`<${Empty} title="No collection to read yet" icon="collections">
          <p>This view needs a collection with records.</p>
          <a class="button primary" href=${href("start")}>Go to the collections</a>
        <//>`}
    <//>`;
}

/** @param {{name: string, route: Route, caller: Caller, view: unknown}} props */
function Opened({ name, route, caller, view }) {
  const { params } = route;
  const state = useLoad((signal) => open(name, params.tenant, caller, signal), []);
  const { collection, ownTenants, scope } = state.value ?? {};
  const content = () => {
    if (state.error) return html`<${Failed} error=${state.error} retry=${state.reload} />`;
    if (!collection) return html`<${Loading} />`;
    if (!may(caller, "records.read", collection.name)) {
      return html`<${Empty} title="You may not read these records" icon="lock">
        <p>This view needs the permission <code>records.read</code> on the collection.</p>
      <//>`;
    }
    if (!scope) return html`<${Tenants} name=${name} own=${ownTenants} />`;
    return html`<${view} scope=${scope} params=${params} />
      ${params.id && html`<${RecordPanel} key=${params.id} scope=${scope} id=${params.id} at=${route.view === "time" ? undefined : params.at} />`}`;
  };
  return html`<h1 class="sr-only">${VIEWS[route.view].title}</h1>
    <div class="row scope-head">
      <${CollectionPicker} view=${route.view} current=${name} />
      ${scope?.tenant &&
      html`<span class="badge accent">Tenant <${Text} value=${scope.tenant} max=${32} /></span>
        ${ownTenants?.length !== 1 && html`<a class="small" href=${href(route.view, { c: name })}>Change tenant</a>`}`}
      ${collection && html`<span class="muted small">${summaryOf(collection)}</span>`}
    </div>
    ${content()}`;
}

/** @param {Collection} collection */
function summaryOf({ dimension, metric, actual_metric = metric, embedding, text_fields = {}, vectors = {} }) {
  const model = /** @type {{model?: string, provider?: string} | undefined} */ (embedding);
  const texts = Object.keys(text_fields).length;
  const named = Object.keys(vectors).length;
  const parts = [
    texts > 0 && plural(texts, "text field"),
    model && cut(model.model ?? `${model.provider} embedding`, 48),
    dimension > 0 && `${plural(dimension, "dimension")}, ${actual_metric}`,
    named > 0 && plural(named, "named vector"),
  ];
  return parts.filter(Boolean).join(" · ");
}

/** @param {{view: string, current: string}} props */
function CollectionPicker({ view, current }) {
  const collections = useCollections().value;
  const options = useMemo(() => {
    const names = new Set([...(collections ?? []).map((collection) => collection.name), current]);
    return [...names].map((name) => html`<option key=${name} value=${name}>${cut(name, 60)}</option>`);
  }, [collections, current]);
  /** @param {{currentTarget: HTMLSelectElement}} event */
  const choose = (event) => {
    go(view, { c: event.currentTarget.value });
    // The picker is made again for the new collection, and arrow keys should continue in it.
    requestAnimationFrame(() => document.getElementById("picker")?.focus());
  };
  return html`<select id="picker" class="picker" aria-label="Collection" value=${current} onChange=${choose}>${options}</select>`;
}

/** @param {{name: string, own: string[]}} props `own` are the caller's tenants, unless it may read all */
function Tenants({ name, own }) {
  /** @type {import("../lib/load.js").Load<{tenants: {name: string, records?: number}[], cursor?: string}>} */
  const state = useLoad(
    async (signal) =>
      own.length > 0
        ? { tenants: own.map((tenant) => ({ name: tenant })) }
        : api("GET", `${collectionPath(name)}/tenants?limit=${TENANTS_LISTED}`, { signal }),
    [],
  );
  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  const submit = (event) => {
    event.preventDefault();
    update({ tenant: String(new FormData(event.currentTarget).get("tenant")).trim() });
  };
  return html`<section class="card stack">
    <div>
      <h2>Choose a tenant</h2>
      <p class="muted">This collection keeps the records of each tenant apart.</p>
    </div>
    <${Loaded} state=${state}>
      ${(/** @type {NonNullable<typeof state.value>} */ { tenants, cursor }) =>
        html`<div class="row">
            ${tenants.map(
              (tenant) =>
                html`<a class="button" href=${hrefWith({ tenant: tenant.name })}>
                  <span class="clip">${tenant.name}</span>
                  ${tenant.records !== undefined && html`<span class="badge">${count(tenant.records)}</span>`}
                </a>`,
            )}
            ${tenants.length === 0 && html`<p class="muted">No tenant has records yet.</p>`}
          </div>
          ${cursor &&
          html`<form class="row bottom" onSubmit=${submit}>
            <${Field} label=${`These are the first ${TENANTS_LISTED}. Name of another tenant`}>
              <input name="tenant" required pattern="[A-Za-z0-9._:\\-]{1,128}" />
            <//>
            <button>Open</button>
          </form>`}`}
    <//>
  </section>`;
}
