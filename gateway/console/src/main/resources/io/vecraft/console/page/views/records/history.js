import { Pager, toast } from "../../components/controls.js";
import { Confirm } from "../../components/dialog.js";
import { Icon } from "../../components/icon.js";
import { Loaded, Notice, Warnings } from "../../components/states.js";
import { Principal, Text, Time } from "../../components/text.js";
import { requireWritten, writes } from "../../lib/api.js";
import { keysOf, valueAt } from "../../lib/fields.js";
import { dateTime, stampBefore } from "../../lib/format.js";
import { useLoad } from "../../lib/load.js";
import { vectorsOf } from "../../lib/query.js";
import { html, useState } from "../../lib/ui.js";
import { Difference } from "./difference.js";

/**
 * @typedef {import("../../lib/types.js").Version} Version
 * @typedef {import("../../components/scope.js").Scope} Scope
 */

const PAGE = 15;

/** @type {Record<string, string>} */
const VERBS = { upsert: "Written", patch: "Changed", delete: "Deleted" };

/**
 * Writes an earlier version as a new one, unless the record has changed since its history was read.
 * @param {Scope} scope
 * @param {string} id
 * @param {Version} version
 * @param {Version} successor
 * @param {Version} latest
 */
async function putBack(scope, id, version, successor, latest) {
  /** @type {Partial<import("../../lib/types.js").Hit> & {warnings?: {code: string}[]}} */
  let record = { metadata: version.metadata };
  if (vectorsOf(scope.collection).length > 0 || Object.keys(version.metadata ?? {}).length === 0) {
    // A history has no vectors, and empty metadata may be withheld. The last moment of the version is the one that stays readable longest.
    record = await scope.read("vectors/get", { id, as_of: stampBefore(successor.version) });
  }
  let { metadata = {} } = record;
  const expiry = scope.collection.ttl && keysOf(scope.collection.ttl.field);
  // Without the field, the write would give the record a time of expiry that it never had.
  if (expiry?.length === 1 && valueAt(metadata, expiry) === undefined) metadata = { ...metadata, [expiry[0]]: null };
  const condition = latest.kind === "delete" ? { if_absent: true } : { if_version: latest.version };
  // The vector of an earlier embedding would not fit the others, so the text is embedded again.
  const outdated = record.warnings?.some((warning) => warning.code === "earlier_embedding");
  const text = outdated && typeof metadata.text === "string" ? metadata.text : undefined;
  if (outdated && !text && record.vector?.length) throw new Error("The vector of this version is of an earlier embedding, and it has no text to embed.");
  const vector = !outdated && record.vector?.length ? record.vector : undefined;
  const { results } = await scope.write("vectors", { vectors: [{ id, metadata, text, vector, vectors: record.vectors ?? {}, ...condition }] });
  requireWritten(results[0], "The record has changed meanwhile, so nothing was written. Look at its history again.");
}

/** @param {{scope: Scope, id: string}} props */
export function History({ scope, id }) {
  // Each later page has its cursor, the version just above it, and the newest version of all.
  const [pages, setPages] = useState(/** @type {{cursor: string, above: Version, latest: Version}[]} */ ([]));
  const [picked, setPicked] = useState(/** @type {Version[]} */ ([]));
  const [restoring, setRestoring] = useState(/** @type {{version: Version, successor: Version, latest: Version} | null} */ (null));
  const page = pages.at(-1);
  const withContents = scope.may("records.read") && !scope.narrowed;
  const state = useLoad(
    async (signal) => {
      /** @type {{versions: Version[], cursor?: string, principal_names?: Record<string, string>, warnings?: import("../../lib/types.js").Warning[]}} */
      const answer = await scope.read(
        "vectors/history",
        { id, limit: PAGE, ...(page ? { cursor: page.cursor } : { consistency_level: "strong" }) },
        signal,
      );
      // The oldest version of the page is compared with the first of the next.
      const next = answer.cursor && (await scope.read("vectors/history", { id, limit: 1, cursor: answer.cursor }, signal));
      return { ...answer, page, below: /** @type {Version | undefined} */ (next ? next.versions[0] : undefined) };
    },
    [page, writes.use()],
  );
  /** @param {Version} version */
  const isPicked = (version) => picked.some((each) => each.version === version.version);
  /** @param {Version} version */
  const pick = (version) =>
    setPicked(isPicked(version) ? picked.filter((each) => each.version !== version.version) : [...picked.slice(-1), version]);
  const [older, newer] = picked.toSorted((a, b) => Number(BigInt(a.version) - BigInt(b.version)));

  /** @param {NonNullable<typeof state.value>} answer */
  const list = ({ versions, cursor, below, page: shown, principal_names: names }) => {
    if (versions.length === 0) return html`<p class="muted">The server keeps no version of this record.</p>`;
    const latest = shown?.latest ?? versions[0];
    const above = versions[versions.length - 1];
    return html`<ol class="plain versions" aria-label="Versions">
        ${versions.map((version, i) => {
          const previous = versions[i + 1] ?? below;
          const successor = versions[i - 1] ?? shown?.above;
          return html`<li key=${version.version} class="stack tight ${version.kind}">
            <div class="spread">
              <p>
                <strong>${VERBS[version.kind] ?? version.kind}</strong> by <strong><${Principal} id=${version.principal || "unknown"} names=${names} /></strong>
                ${" "}<span class="muted"><${Time} value=${version.time} /></span>
                ${!successor && version.kind !== "delete" && html` <span class="badge success">current</span>`}
              </p>
              <div class="row">
                ${withContents &&
                (versions.length > 2 || shown) &&
                html`<label class="row small muted"><input type="checkbox" checked=${isPicked(version)} onChange=${() => pick(version)} />Compare</label>`}
                ${withContents &&
                successor &&
                version.kind !== "delete" &&
                scope.may("records.write") &&
                html`<button type="button" class="small" onClick=${() => setRestoring({ version, successor, latest })}><${Icon} name="undo" />Put back</button>`}
              </div>
            </div>
            <p class="muted small">${dateTime(Date.parse(version.time))} · request <span class="mono"><${Text} value=${version.request_id} /></span></p>
            ${withContents &&
            version.kind !== "delete" &&
            (previous ? html`<${Difference} before=${previous.metadata} after=${version.metadata} />` : html`<p class="muted small">The oldest version that the server keeps.</p>`)}
          </li>`;
        })}
      </ol>
      <${Pager} page=${pages.length + 1} hasNext=${Boolean(cursor) && !state.loading}
        onPage=${(/** @type {number} */ to) => setPages(cursor && to > pages.length ? [...pages, { cursor, above, latest }] : pages.slice(0, -1))} />`;
  };

  return html`${older && !newer && html`<${Notice}>Choose a second version to compare with.<//>`}
    ${newer &&
    html`<section class="card stack tight comparison" aria-label="Comparison">
      <div class="spread">
        <h4>From ${dateTime(Date.parse(older.time))} to ${dateTime(Date.parse(newer.time))}</h4>
        <button type="button" class="link small" onClick=${() => setPicked([])}>Clear</button>
      </div>
      <${Difference} before=${older.metadata} after=${newer.metadata} />
    </section>`}
    <${Warnings} warnings=${state.value?.warnings} />
    <${Loaded} state=${state} label="Reading the history">${list}<//>
    ${restoring &&
    html`<${Confirm}
      title="Put this version back?"
      action="Put back"
      kind="primary"
      onClose=${() => setRestoring(null)}
      onConfirm=${async () => {
        await putBack(scope, id, restoring.version, restoring.successor, restoring.latest);
        setPages([]);
        toast("The earlier version is back");
      }}
    >
      <p>
        The metadata and vectors of ${dateTime(Date.parse(restoring.version.time))} are written as a new version.
        ${restoring.latest.kind !== "delete" && " They replace the present ones:"}
      </p>
      <${Difference} before=${restoring.latest.metadata} after=${restoring.version.metadata} />
      ${scope.collection.ttl && html`<${Notice} kind="warning">If its time of expiry has passed, the record is deleted again at once.<//>`}
    <//>`}`;
}
