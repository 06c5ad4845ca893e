import { Field, toast } from "../../../components/controls.js";
import { ChangeWarnings, Failed, Notice } from "../../../components/states.js";
import { Text } from "../../../components/text.js";
import { api, changeWarnings, collectionPath } from "../../../lib/api.js";
import { may, rightsOn } from "../../../lib/caller.js";
import { refreshCollections } from "../../../lib/collections.js";
import { count, plural } from "../../../lib/format.js";
import { useLoad } from "../../../lib/load.js";
import { go } from "../../../lib/router.js";
import { html, useEffect, useMemo, useRef, useState } from "../../../lib/ui.js";
import { createCollection, EmbeddingChoice, useEmbedding } from "../embedding.js";
import { definitionOf, embedded, suggest } from "./plan.js";
import { ColumnTable } from "./table.js";
import { check, upload } from "./upload.js";
import { warningCollector } from "./warnings.js";

/**
 * @typedef {import("./plan.js").Column} Column
 * @typedef {import("./source.js").Scan} Scan
 * @typedef {import("../../../lib/caller.js").Caller} Caller
 * @typedef {{phase: "editing" | "checking" | "writing" | "halted", share?: number, written: number, error?: Error}} Progress
 */

/**
 * A name that no collection has, so that a dropped file replaces nothing unless its user says so.
 * @param {string} fileName
 * @param {any[]} collections
 */
function freeName(fileName, collections) {
  const stem = fileName.replace(/(\.\w{1,6})?(\.gz)?$/i, "").replace(/[./\\:*?"<>|\p{Cc}]+/gu, "-");
  const base = [...stem.trim()].slice(0, 60).join("") || "records";
  let name = base;
  for (let number = 2; named(name, collections); number++) name = `${base}-${number}`;
  return name;
}

/**
 * @param {string} name
 * @param {any[]} collections
 */
function named(name, collections) {
  return collections.find((collection) => collection.name === name || collection.aliases?.includes(name));
}

/** @param {{scan: Scan, caller: Caller, collections: any[], onRunning: (run: AbortController | null) => void, onClose: () => void}} props */
export function ImportForm({ scan, caller, collections: listed, onRunning, onClose }) {
  // The list must not change under the form when the import creates its collection.
  const [collections] = useState(listed);
  const writable = collections.filter(({ name }) => may(caller, "records.write", name));
  const [typed, setTyped] = useState(() => {
    const free = freeName(scan.source.file.name, collections);
    return may(caller, "collection.manage", free) ? free : (writable[0]?.name ?? "");
  });
  const name = typed.trim();
  const existing = named(name, collections);
  const described = useLoad(async (signal) => existing && api("GET", collectionPath(existing.name), { signal }), [existing]);
  const definition = described.loading ? undefined : described.value;
  const suggested = useMemo(() => suggest(scan, definition), [scan, definition]);
  const [edits, setEdits] = useState(/** @type {{of?: Column[], columns?: Column[]}} */ ({}));
  const columns = (edits.of === suggested && edits.columns) || suggested;
  const [tenant, setTenant] = useState(() => caller.rights.find((right) => right.tenant)?.tenant ?? "");
  const meaning = useEmbedding();
  const mayEmbed = !existing && !columns.some(({ type }) => type === "vector") && embedded(columns);
  const embedding = mayEmbed ? meaning.embedding : undefined;
  const plan = {
    columns,
    // Numbers alone would replace the records of an earlier file.
    idPrefix: existing ? `${scan.source.file.name}-` : "",
    embeds: Boolean(existing ? existing.embedding : embedding),
    vectorNames: Object.keys(definition?.vectors ?? {}),
  };
  const target = { collection: name, tenant: existing?.tenancy ? tenant.trim() : undefined };
  const { progress, start, stop } = useImport(scan, plan, target, existing ? undefined : definitionOf(columns, embedding), onRunning);
  const allowed = rightsOn(caller, "records.write", existing?.name ?? name).length > 0 && (existing || may(caller, "collection.manage", name));

  const nameInput = useRef(/** @type {HTMLInputElement | null} */ (null));
  // The dialog opened before the file was read, when only its close button could take the focus.
  useEffect(() => void (document.activeElement?.matches("button") && nameInput.current?.focus()), []);

  if (progress.phase !== "editing") return html`<${Running} progress=${progress} rows=${scan.rows} name=${name} onContinue=${start} onStop=${stop} onClose=${onClose} />`;
  return html`<form class="stack" onSubmit=${start}>
    <div class="form-grid">
      <${Field} label="Collection" hint=${existing ? "It exists. Records with the same id are replaced." : "A new one. Name an existing one to add to it."}>
        <input required ref=${nameInput} list="import-targets" autocomplete="off" value=${typed} onInput=${(/** @type {any} */ event) => setTyped(event.target.value)} />
      <//>
      <datalist id="import-targets">${writable.map((collection) => html`<option value=${collection.name}></option>`)}</datalist>
      ${existing?.tenancy &&
      html`<${Field} label="Tenant">
        <input required pattern="[A-Za-z0-9._:\\-]{1,128}" value=${tenant} onInput=${(/** @type {any} */ event) => setTenant(event.target.value)} />
      <//>`}
      ${mayEmbed && html`<${EmbeddingChoice} state=${meaning} of=${mayEmbed.field} />`}
    </div>
    <${ColumnTable} columns=${columns} defined=${Boolean(existing)} onChange=${(/** @type {Column[]} */ changed) => setEdits({ of: suggested, columns: changed })} />
    ${!columns.some(({ type }) => type === "id") &&
    html`<p class="muted small">No column is the id, so the records are numbered: <${Text} value=${`${plan.idPrefix}0, ${plan.idPrefix}1, …`} /></p>`}
    ${!columns.some(({ type, searched }) => searched || type === "vector") &&
    !(plan.embeds && embedded(columns)) &&
    html`<${Notice} kind="warning">No column is searched or is a vector, so only filters will find these records.<//>`}
    ${name && !allowed && html`<${Notice} kind="warning">You may not ${existing ? "write to" : "create and fill"} this collection.<//>`}
    ${described.error && html`<${Failed} error=${described.error} retry=${described.reload} />`}
    ${progress.error && html`<${Failed} error=${progress.error} />`}
    <div class="actions">
      <button type="button" onClick=${onClose}>Cancel</button>
      <button class="primary" disabled=${!allowed || (existing ? !definition : meaning.models.loading)}>Import ${plural(scan.rows, "record")}</button>
    </div>
  </form>`;
}

/**
 * Runs the import, and opens the search after it.
 * @param {Scan} scan
 * @param {import("./plan.js").Plan} plan
 * @param {import("./upload.js").Target} target
 * @param {object | undefined} definition of the collection, if it is to be created
 * @param {(run: AbortController | null) => void} onRunning
 */
function useImport({ source, rows }, plan, target, definition, onRunning) {
  const [progress, setProgress] = useState(/** @type {Progress} */ ({ phase: "editing", written: 0 }));
  const run = useRef(new AbortController());
  useEffect(() => () => run.current.abort(), []);
  const onWarning = useMemo(warningCollector, []);
  /** @param {Event} event */
  const start = async (event) => {
    event.preventDefault();
    const { signal } = (run.current = new AbortController());
    const leaving = new AbortController();
    addEventListener("beforeunload", (unload) => unload.preventDefault(), { signal: leaving.signal });
    onRunning(run.current);
    let { written } = progress;
    let begun = progress.phase === "halted";
    try {
      if (!begun) {
        await check(source, plan, { signal, onProgress: (share) => setProgress({ phase: "checking", share, written }) });
        changeWarnings.set([]);
        const created = definition && (await createCollection(target.collection, definition));
        // The API accepts a repeated creation, and the rows would replace what another caller has written.
        if (created?.records > 0) throw new Error("A collection of this name has been filled meanwhile. Choose another name.");
        begun = true;
      }
      const onWritten = (/** @type {number} */ done) => setProgress({ phase: "writing", share: done / rows, written: (written = done) });
      onWritten(written);
      await upload(source, plan, target, { signal, from: written, onWritten, onWarning });
      await refreshCollections();
      toast(`Imported ${plural(written, "record")}`);
      go("search", { c: target.collection, tenant: target.tenant });
    } catch (error) {
      setProgress({ phase: begun ? "halted" : "editing", written, error: error === signal.reason ? undefined : /** @type {Error} */ (error) });
      if (begun) void refreshCollections();
    } finally {
      leaving.abort();
      onRunning(null);
    }
  };
  return { progress, start, stop: () => run.current.abort() };
}

/** @param {{progress: Progress, rows: number, name: string, onContinue: (event: Event) => void, onStop: () => void, onClose: () => void}} props */
function Running({ progress: { phase, share, written, error }, rows, name, onContinue, onStop, onClose }) {
  const label = phase === "checking" ? "Checking every value" : `${count(written)} of ${plural(rows, "record")} written`;
  return html`<div class="stack">
    <div class="stack tight">
      <p role="status" class="num">${label}</p>
      <progress aria-label="Import" value=${share ?? written / rows}></progress>
    </div>
    ${phase !== "checking" && html`<${ChangeWarnings} />`} ${error && html`<${Failed} error=${error} />`}
    ${phase === "halted"
      ? html`<${Notice} kind="warning">The import is not complete. The records that are written stay in <${Text} value=${name} />.<//>
          <div class="actions">
            <button type="button" onClick=${onClose}>Close</button>
            <button type="button" class="primary" onClick=${onContinue}>Continue</button>
          </div>`
      : html`<div class="actions"><button type="button" onClick=${onStop}>Stop</button></div>`}
  </div>`;
}
