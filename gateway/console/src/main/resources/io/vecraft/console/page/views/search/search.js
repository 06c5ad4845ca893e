import { CopyButton, Pager, Segmented } from "../../components/controls.js";
import { Dialog } from "../../components/dialog.js";
import { Icon } from "../../components/icon.js";
import { Answer, CannotSearch, NoRecords, PastNotice, QueryBar } from "../../components/query-bar.js";
import { Excerpt, Facts, Heading } from "../../components/record.js";
import { InCollection } from "../../components/scope.js";
import { Warnings } from "../../components/states.js";
import { ApiError, writes } from "../../lib/api.js";
import { count, cut, duration, score } from "../../lib/format.js";
import { useLoad } from "../../lib/load.js";
import { CANDIDATES, searchableVectors } from "../../lib/query.js";
import { carried, href, hrefWith, update } from "../../lib/router.js";
import { token } from "../../lib/session.js";
import { html, useMemo, useState } from "../../lib/ui.js";
import { Explanation, partsOf, ScoreBar, Scores } from "./explain.js";
import { Facets } from "./facets.js";
import { hasPassages, Passages } from "./passages.js";
import { search } from "./request.js";
import { SNIPPETS } from "./snippets.js";

/**
 * @typedef {import("../../components/scope.js").Scope} Scope
 * @typedef {import("./request.js").Result} Result
 * @typedef {import("../../lib/types.js").Hit} Hit
 */

const MODES = [
  ["", "Hybrid"],
  ["words", "Words"],
  ["vector", "Vector"],
  ["compare", "Side by side"],
];

/** @param {object} props */
export function Search(props) {
  return html`<${InCollection} ...${props} view=${SearchView} />`;
}

/** @param {import("../../components/scope.js").ViewProps} props */
function SearchView({ scope, params }) {
  const inputs = [params.q, params.prefix, params.filter, params.like, params.using, params.mode, params.at, params.facet, writes.use()];
  // Later pages read the moment of the first, so that no write moves a record between them.
  const first = useMemo(() => ({ asOf: /** @type {string | undefined} */ (undefined) }), inputs);
  const state = useLoad(
    async (signal) => {
      const pinned = params.page ? first.asOf : undefined;
      const result = await search(scope, params, pinned, signal).catch((error) => {
        if (pinned && error instanceof ApiError && error.code === "snapshot_expired") return search(scope, params, undefined, signal);
        throw error;
      });
      first.asOf = result.consistency.as_of;
      return result;
    },
    [...inputs, params.page],
  );
  return html`<${QueryBar} scope=${scope} params=${params} state=${state} live />
    <${Answer} state=${state} params=${params} label="Searching">
      ${(/** @type {Result} */ result) =>
        result.plan.problem
          ? html`<${CannotSearch} problem=${result.plan.problem} />`
          : html`${result.params.at && html`<${PastNotice} asOf=${result.consistency.as_of} />`}
              <${Toolbar} scope=${scope} params=${params} result=${result} />
              <${Warnings} warnings=${result.warnings} />
              <${Corrections} corrections=${result.corrections} />
              <${Results} scope=${scope} result=${result} filter=${params.filter ?? ""} />`}
    <//>`;
}

/** @param {{scope: Scope, params: import("../../lib/router.js").Params, result: Result}} props */
function Toolbar({ scope, params, result }) {
  const [showsCode, setShowsCode] = useState(false);
  const { plan, consistency, info } = result;
  const vectors = searchableVectors(scope.collection);
  const known = consistency.staleness_ms < Number.MAX_SAFE_INTEGER;
  const freshness = !known ? "of unknown age" : consistency.staleness_ms ? `at most ${duration(consistency.staleness_ms)} old` : "up to date";
  return html`<div class="spread">
    <div class="row">
      ${plan.choosable &&
      html`<${Segmented} label="Rank by" options=${MODES} value=${params.mode ?? ""}
        onChange=${(/** @type {string} */ mode) => update({ mode, page: null })} />`}
      ${plan.using !== undefined &&
      vectors.length > 1 &&
      html`<select class="small" aria-label="Vector" value=${plan.using}
        onChange=${(/** @type {{currentTarget: HTMLSelectElement}} */ event) => update({ using: event.currentTarget.value, page: null })}>
        ${vectors.map(({ name, kind }) => html`<option value=${name}>${cut(name, 40) || "default"} (${kind})</option>`)}
      </select>`}
      <span class="muted small" role="status">
        ${plan.node ? "Answered" : "Records by id, read"} in ${duration(info.took_us / 1000)}${!result.params.at && ` · data ${freshness}`}
      </span>
    </div>
    <div class="row">
      <a class="button quiet small" href=${href("time", { ...carried(params), at: params.at })}><${Icon} name="clock" />Compare with the past</a>
      <button type="button" class="quiet small" onClick=${() => setShowsCode(true)}><${Icon} name="code" />Copy as code</button>
    </div>
    ${showsCode && html`<${Code} scope=${scope} result=${result} onClose=${() => setShowsCode(false)} />`}
  </div>`;
}

/** @param {{corrections: Record<string, string>}} props */
function Corrections({ corrections }) {
  const words = Object.entries(corrections);
  if (words.length === 0) return null;
  return html`<p class="muted" role="status">
    Also searching for ${words.map(([typed, word], i) => html`${i > 0 && ", "}<strong><bdi>${word}</bdi></strong> (typed: <bdi>${typed}</bdi>)`)}
  </p>`;
}

/** @param {{scope: Scope, result: Result, filter: string}} props */
function Results({ scope, result, filter }) {
  const { hits, offset, plan } = result;
  if (hits.length === 0) return html`<${NoRecords} params=${result.params} searched=${Boolean(plan.node)} warned=${Boolean(result.warnings.length)} />`;
  const pager = html`<${Pager} page=${result.page} hasNext=${result.hasNext}
    onPage=${(/** @type {number} */ page) => update({ page: page > 1 ? page : null })}>
    ${plan.node ? "Hits" : "Records"} ${offset + 1} to ${offset + hits.length}${result.total && ` of ${count(result.total.count)}`}
    ${result.total?.scope === "candidates" && " candidates"}
  <//>`;
  if (result.alone) return html`<${SideBySide} scope=${scope} result=${result} alone=${result.alone} />${pager}`;
  return html`<div class="results">
    <div class="stack">
      <h2 class="sr-only">Hits</h2>
      <ol class="plain hits" aria-label="Hits">
        ${hits.map((hit, i) => html`<li key=${hit.id}><${HitCard} scope=${scope} result=${result} hit=${hit} rank=${offset + i + 1} /></li>`)}
      </ol>
      ${pager}
    </div>
    <${Facets} scope=${scope} result=${result} filter=${filter} />
  </div>`;
}

/** @param {{scope: Scope, result: Result, hit: Hit, rank: number}} props */
function HitCard({ scope, result, hit, rank }) {
  // An explanation belongs to one answer, so that a new search does not ask for it again.
  const [explained, setExplained] = useState(/** @type {Result | null} */ (null));
  const open = explained === result;
  const ranked = Boolean(result.plan.node);
  return html`<article class="hit ${ranked ? "ranked" : ""}">
    ${ranked && html`<span class="rank num muted">${rank}</span>`}
    <div class="hit-content">
      <${Heading} scope=${scope} hit=${hit} />
      <${hasPassages(hit) ? Passages : Excerpt} scope=${scope} hit=${hit} />
      <${Facts} scope=${scope} hit=${hit} />
    </div>
    <div class="hit-side">
      ${ranked && html`<${Scores} result=${result} hit=${hit} />`}
      <div class="hit-actions small">
        ${ranked &&
        html`<button type="button" class="link" aria-expanded=${open} onClick=${() => setExplained(open ? null : result)}>Why #${rank}?</button>`}
        ${searchableVectors(scope.collection).length > 0 &&
        html`<a href=${hrefWith({ like: hit.id, q: null, prefix: null, page: null })}>More like this</a>`}
      </div>
    </div>
    ${open && html`<${Explanation} scope=${scope} result=${result} hit=${hit} />`}
  </article>`;
}

/** @param {{scope: Scope, result: Result, alone: Hit[][]}} props */
function SideBySide({ scope, result, alone }) {
  const [pointed, setPointed] = useState("");
  const [words, vector] = result.rankings.map((source, i) => ({ label: source.label, kind: source.kind, hits: alone[i] }));
  const columns = [words, { label: "Hybrid", kind: "", hits: result.hits }, vector];
  return html`<div class="side-by-side">
    ${columns.map(
      ({ label, kind, hits }) =>
        html`<section class="stack tight">
          <h2>${kind && html`<i class="source-dot ${kind}"></i>`}${label}</h2>
          ${hits.length === 0 && html`<p class="card muted">No record matches.</p>`}
          <ol class="plain hits" aria-label=${label} hidden=${hits.length === 0}>
            ${hits.map(
              (hit, i) =>
                html`<li key=${hit.id} class=${hit.id === pointed ? "pointed" : ""} onFocusIn=${() => setPointed(hit.id)}
                  onPointerEnter=${() => setPointed(hit.id)} onPointerLeave=${() => setPointed("")}>
                  <article class="hit compact">
                    <span class="rank num muted">${result.offset + i + 1}</span>
                    <div class="hit-content">
                      <${Heading} scope=${scope} hit=${hit} />
                      <${hasPassages(hit) ? Passages : Excerpt} scope=${scope} hit=${hit} />
                      <p class="row small num">
                        <strong>${score(hit.score ?? 0)}</strong>
                        ${partsOf(result, hit)
                          .filter((part) => part.source.kind !== kind)
                          .map(({ source, rank }) =>
                            html`<span class="muted"><i class="source-dot ${rank ? source.kind : ""}"></i>${source.label} ${rank ? `#${rank}` : `not in best ${CANDIDATES}`}</span>`)}
                        ${!kind && html`<${ScoreBar} result=${result} hit=${hit} />`}
                      </p>
                    </div>
                  </article>
                </li>`,
            )}
          </ol>
        </section>`,
    )}
  </div>`;
}

/** @param {{scope: Scope, result: Result, onClose: () => void}} props */
function Code({ scope, result, onClose }) {
  const [language, setLanguage] = useState("curl");
  const needsKey = Boolean(token());
  const code = SNIPPETS[language]({
    endpoint: new URL(".", location.href).href.replace(/\/$/, ""),
    collection: scope.collection.name,
    tenant: scope.tenant,
    needsKey,
    body: result.body,
    asOf: result.consistency.as_of,
  });
  return html`<${Dialog} title="This search as code" wide onClose=${onClose}>
    <div class="spread">
      <${Segmented} label="Language" options=${Object.keys(SNIPPETS).map((name) => [name, name])} value=${language} onChange=${setLanguage} />
      <${CopyButton} text=${code} />
    </div>
    <pre class="code" dir="ltr">${code}</pre>
    ${needsKey && html`<p class="muted small">It reads your key from the variable <code>VECRAFT_API_KEY</code>.</p>`}
  <//>`;
}
