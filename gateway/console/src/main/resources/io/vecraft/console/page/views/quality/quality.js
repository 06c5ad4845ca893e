// The recall of the index, and how well variants of a search rank the user's labelled queries.
import { Field } from "../../components/controls.js";
import { Table } from "../../components/listing.js";
import { InCollection } from "../../components/scope.js";
import { Failed, Loading, Notice, Warnings } from "../../components/states.js";
import { Text } from "../../components/text.js";
import { entered, useSubmit } from "../../lib/action.js";
import { count, plural } from "../../lib/format.js";
import { isNumber, isObject, parse, stringify } from "../../lib/json.js";
import { href } from "../../lib/router.js";
import { store } from "../../lib/store.js";
import { html } from "../../lib/ui.js";

/**
 * @typedef {import("../../components/scope.js").ViewProps} ViewProps
 * @typedef {{query: number, value: number, missed: string[]}} Ranked
 * @typedef {{name: string, mean: number, gain: number, margin: number, median_ms: number, worst: Ranked[]}} Variant
 * @typedef {{place: string, form: FormData, body: {k: number, queries?: any[], variants?: any[]}, answer?: any}} Run
 */

/** The last evaluation stays while one of its queries is open in another view, but not for another caller. */
const last = store(/** @type {Run | null} */ (null));
/** @type {unknown} */
let owner;

/** @param {{caller: unknown}} props */
export function Quality(props) {
  if (owner !== props.caller) last.set(null);
  owner = props.caller;
  return html`<${InCollection} ...${props} view=${QualityView} />`;
}

/**
 * Reads a JSON list, or an object on each line.
 * @param {string} text
 * @param {string} label
 * @param {(line: string) => object} [plain] takes a line that is not JSON
 * @returns {any[] | undefined}
 */
function objectsOf(text, label, plain) {
  if (!text) return undefined;
  return (/^\[\s*{/.test(text) ? [text] : text.split("\n")).flatMap((line, i) => {
    if (!line.trim()) return [];
    if (plain && !/^\s*(\[\s*)?{/.test(line)) return [plain(line.trim())];
    try {
      const objects = [parse(line)].flat();
      if (!objects.every(isObject)) throw new Error("an object is needed");
      return objects;
    } catch (cause) {
      throw new Error(`${label}, line ${i + 1}: ${/** @type {Error} */ (cause).message}`, { cause });
    }
  });
}

/**
 * As in the files of the command line, a query may have an id, and ids of records may be numbers.
 * @param {{relevant?: unknown}} query
 */
function sendable({ relevant, ...query }) {
  const labels = Array.isArray(relevant) ? relevant.map((id) => (isNumber(id) ? stringify(id) : id)) : relevant;
  return { ...query, id: undefined, _id: undefined, relevant: labels };
}

/** @param {ViewProps} props */
function QualityView({ scope }) {
  const place = `${scope.collection.name}/${scope.tenant}`;
  const kept = last.use();
  const run = kept?.place === place ? kept : null;
  const { busy, error, onSubmit } = useSubmit(async (form) => {
    const body = {
      k: Number(entered(form, "k")),
      queries: objectsOf(entered(form, "queries"), "Queries", (text) => ({ text }))?.map(sendable),
      variants: objectsOf(entered(form, "variants"), "Variants"),
    };
    const started = { place, form, body };
    last.set(started);
    // The usual parser keeps the digits of each "value", as facets need it; these are only measures.
    const answer = await scope.read("evaluate", body, undefined, JSON.parse);
    if (last.get() === started) last.set({ ...started, answer });
  });
  return html`<div class="stack">
    <form class="card stack" onSubmit=${onSubmit}>
      <${Field} label="Queries" hint="One on each line, with the ids that it should find. Leave it empty to measure the recall of the vector index.">
        <textarea name="queries" class="mono" rows="5" dir="ltr" spellcheck=${false} defaultValue=${run?.form.get("queries") ?? ""}
          placeholder='{"text": "waterproof boots", "relevant": ["boots", "trail"]}'></textarea>
      <//>
      <${Field} label="Variants" hint="Options of a search, one set on each line. The others are compared with the first. Empty: each mode.">
        <textarea name="variants" class="mono" rows="2" dir="ltr" spellcheck=${false} defaultValue=${run?.form.get("variants") ?? ""}
          placeholder=${'{"name": "now"}\n{"name": "recent", "boost": [{"field": "added", "half": "30d"}]}'}></textarea>
      <//>
      <div class="row">
        <button class="primary" disabled=${busy}>Evaluate</button>
        <label class="row">Results that count <input name="k" type="number" min="1" max="1000" required defaultValue=${run?.body.k ?? 10} /></label>
      </div>
    </form>
    ${busy && html`<${Loading} label="Searching" />`}
    ${error ? html`<${Failed} error=${error} />` : run?.answer && html`<${Result} scope=${scope} run=${run} />`}
  </div>`;
}

/** @param {{scope: ViewProps["scope"], run: Run}} props */
function Result({ scope, run }) {
  const { answer, body } = run;
  /** @type {Variant[]} */
  const variants = answer.variants;
  const metric = `${answer.metric === "ndcg" ? "nDCG" : "Recall"}@${body.k}`;
  /** @type {import("../../components/listing.js").Column<Variant>[]} */
  const columns = [
    { title: "Variant", cell: ({ name }) => html`<${Text} value=${name} max=${40} />` },
    { title: metric, class: "num", cell: ({ mean }) => mean.toFixed(3) },
    { title: "Gain", class: "num", cell: (one) => (one === variants[0] ? "–" : `${one.gain > 0 ? "+" : ""}${one.gain.toFixed(3)} ± ${one.margin.toFixed(3)}`) },
    { title: "Median time", class: "num", cell: (one) => `${one.median_ms.toFixed(1)} ms` },
  ];
  return html`<${Warnings} warnings=${answer.warnings} />
    ${answer.unknown_ids > 0 && html`<${Notice}>${count(answer.unknown_ids)} of the relevant ids have no record, and count as missed.<//>`}
    <${Table} label="Measures" rows=${variants} columns=${columns} />
    <p class="muted small">${plural(answer.variants[0].values.length, "query", "queries")}. 1 is best. A gain within its margin may be chance.</p>
    ${variants.map((variant, i) => html`<${Worst} scope=${scope} run=${run} metric=${metric} variant=${variant} options=${body.variants?.[i] ?? { mode: variant.name }} />`)}`;
}

/** @param {{scope: ViewProps["scope"], run: Run, metric: string, variant: Variant, options: object}} props */
function Worst({ scope, run, metric, variant, options }) {
  const rows = variant.worst.filter(({ value }) => value < 1);
  /** @param {Ranked} ranked */
  const link = ({ query }) => {
    const { text, vector, filters, using, mode } = { ...run.body.queries?.[query], ...options };
    const like = run.answer.sample?.[query];
    const params = {
      q: text ?? stringify(vector),
      filter: isObject(filters) ? stringify(filters) : filters,
      mode: mode === "text" ? "words" : mode === "vector" ? mode : undefined,
    };
    return html`<a href=${href("search", { c: scope.collection.name, tenant: scope.tenant, like, using, ...params })}>
      <${Text} value=${like ? `Like ${like}` : (text ?? `Query ${query + 1}`)} max=${80} />
    </a>`;
  };
  /** @type {import("../../components/listing.js").Column<Ranked>[]} */
  const columns = [
    { title: "Query", cell: link },
    { title: metric, class: "num", cell: ({ value }) => value.toFixed(3) },
    { title: "Missed", cell: ({ missed }) => html`<${Text} value=${missed.join(", ") || "–"} max=${80} />` },
  ];
  const title = `Worst queries of ${variant.name}`;
  return rows.length > 0 && html`<h2><${Text} value=${title} max=${60} /></h2><${Table} label=${title} rows=${rows} columns=${columns} />`;
}
