// Why a hit ranks where it does: its place in each source, and what each word adds.
import { Loaded } from "../../components/states.js";
import { Text } from "../../components/text.js";
import { keysOf, labelOf } from "../../lib/fields.js";
import { percent, plural, score } from "../../lib/format.js";
import { useLoad } from "../../lib/load.js";
import { CANDIDATES, vectorsOf } from "../../lib/query.js";
import { html } from "../../lib/ui.js";

/**
 * @typedef {import("../../lib/types.js").Hit} Hit
 * @typedef {import("./request.js").Result} Result
 * @typedef {import("../../components/scope.js").Scope} Scope
 *
 * @typedef {object} Part what one source thinks of a hit
 * @property {import("./request.js").Ranking} source
 * @property {number} rank from 1; 0 if the source has not found it
 * @property {number} score
 * @property {number} best
 * @property {number} worst
 * @property {number} adds to the fused score
 */

const WORDS_MAX = 16;
const FIELDS_MAX = 4;

/** @type {Record<string, string>} */
const MEASURES = { cosine: "the cosine similarity", dot: "the dot product", l1: "1 / (1 + distance)", l2: "1 / (1 + distance)" };

/**
 * The server's default fusion averages its sources. It scales a vector's scores from the worst candidate to the best.
 * How it scales those of words depends on their terms, so the words add the rest of the hit's score.
 * @param {Result} result
 * @param {Hit} hit
 * @returns {Part[]}
 */
export function partsOf({ rankings, offset }, hit) {
  const parts = rankings.map((source) => {
    const index = source.candidates.findIndex((candidate) => candidate.id === hit.id);
    const [own, best, worst] = [source.candidates[index], source.candidates[0], source.candidates.at(-1)].map(
      (candidate) => candidate?.score ?? 0,
    );
    const scaled = best > worst ? (own - worst) / (best - worst) : 1;
    const rank = index < 0 ? 0 : index + 1 + (rankings.length > 1 ? 0 : offset);
    return { source, rank, score: own, best, worst, adds: index < 0 ? 0 : scaled / rankings.length };
  });
  const rest = Math.max(0, (hit.score ?? 0) - (parts.find(({ source }) => source.kind === "vector")?.adds ?? 0));
  return parts.map((part) => (part.source.kind === "words" && part.rank > 0 ? { ...part, adds: rest } : part));
}

/** @param {{result: Result, hit: Hit}} props */
export function ScoreBar({ result, hit }) {
  const parts = partsOf(result, hit);
  return html`<span class="meter score-bar" aria-hidden="true">
    ${parts.map(({ source, adds, best, score: own }) => {
      const share = parts.length > 1 ? adds : best > 0 ? own / best : 0;
      return html`<span class=${source.kind} style=${{ width: percent(share) }}></span>`;
    })}
  </span>`;
}

/** @param {{result: Result, hit: Hit}} props the score, and the rank and score in each source */
export function Scores({ result, hit }) {
  const parts = partsOf(result, hit);
  return html`<div class="scores num small">
    <div class="total"><${ScoreBar} result=${result} hit=${hit} /><strong><span class="sr-only">Score </span>${score(hit.score ?? 0)}</strong></div>
    ${parts.length > 1 &&
    parts.map(
      ({ source, rank, score: own }) =>
        html`<div class="source ${rank ? "" : "muted"}">
          <span><i class="source-dot ${rank ? source.kind : ""}"></i>${source.label}</span>
          ${rank ? html`<span>#${rank}</span><span class="muted">${score(own)}</span>` : html`<span class="none">not found</span>`}
        </div>`,
    )}
  </div>`;
}

/** @param {{scope: Scope, result: Result, hit: Hit}} props */
export function Explanation({ scope, result, hit }) {
  const parts = partsOf(result, hit);
  const words = parts.find((part) => part.source.kind === "words" && part.rank > 0);
  const vector = vectorsOf(scope.collection).find(({ name }) => name === (result.plan.using ?? ""));
  const measure = vector?.kind === "sparse" ? "the sum of products" : MEASURES[vector?.metric ?? ""];
  return html`<div class="explanation small">
    ${parts.length > 1 && html`<${Fusion} parts=${parts} hit=${hit} />`}
    ${words && html`<${Words} scope=${scope} result=${result} hit=${hit} part=${words} />`}
    ${parts.length === 1 &&
    !words &&
    html`<p>The score ${score(hit.score ?? 0)} is ${measure ?? "the similarity"} of this record's vector and that of the search.</p>`}
  </div>`;
}

/** @param {{parts: Part[], hit: Hit}} props */
function Fusion({ parts, hit }) {
  return html`<section class="stack tight">
    <h4>What each source adds</h4>
    ${parts.map(({ source, rank, score: own, best, worst, adds }) => {
      const { candidates, kind, label } = source;
      const absent = candidates.length < CANDIDATES ? "no match" : `not among its best ${CANDIDATES}`;
      /** @param {number} value */
      const place = (value) => ({ left: percent(best > worst ? (value - worst) / (best - worst) : 1) });
      return html`<div>
        <div class="spread num">
          <span><i class="source-dot ${kind}"></i>${label} <span class="muted">${rank ? `#${rank} of ${candidates.length}, with ${score(own)}` : absent}</span></span>
          <strong>+${score(adds)}</strong>
        </div>
        ${rank > 0 &&
        html`<div class="spectrum ${kind} muted num" aria-hidden="true">
          <span>${score(worst)}</span>
          <div>${candidates.map((candidate) => html`<i style=${place(candidate.score ?? 0)}></i>`)}<b style=${place(own)}></b></div>
          <span>${score(best)}</span>
        </div>`}
      </div>`;
    })}
    <div class="spread num sum"><span>Score</span><strong>${score(hit.score ?? 0)}</strong></div>
    <p class="muted">
      A source gives 0.5 to its best candidate, and less to the others, down to 0. Words that fewer than ${CANDIDATES} records have add something to each of
      them, and a single rare word adds nearly all.
    </p>
  </section>`;
}

/**
 * The words of a text that a query ranks by. Terms that overlap, such as the parts of an identifier, are one word.
 * @param {string} text
 * @param {{tokens: {term: string, start: number, end: number}[], query_terms: string[]}} analysis
 */
function rankedWords(text, { tokens, query_terms }) {
  /** @type {{start: number, end: number}[]} */
  const spans = [];
  for (const { start, end } of tokens.filter((token) => query_terms.includes(token.term)).sort((a, b) => a.start - b.start)) {
    const last = spans.at(-1);
    if (last && start < last.end) last.end = Math.max(last.end, end);
    else spans.push({ start, end });
  }
  const points = [...text];
  return spans.map(({ start, end }) => points.slice(start, end).join(""));
}

/**
 * BM25 is a sum over words and fields, and a filter does not change it. So a query for one word in one field of
 * this record gives that part exactly.
 * @param {Scope} scope
 * @param {Result} result
 * @param {{text: string, prefix?: boolean}} node
 * @param {string} id
 * @param {AbortSignal} signal
 */
async function wordScores(scope, result, node, id, signal) {
  const text = [node.text, ...Object.values(result.corrections)].join(" ");
  const incomplete = node.prefix ? node.text.split(/\s/).at(-1) : undefined;
  const fields = Object.keys(scope.collection.text_fields ?? {}).slice(0, FIELDS_MAX);
  const analyses = await Promise.all(fields.map((field) => scope.read("analyze", { text, field }, signal)));
  const ranked = analyses.map((analysis) => rankedWords(text, analysis));
  const words = [...new Set(ranked.flat())].slice(0, WORDS_MAX);
  const queries = words.flatMap((word) =>
    fields.map((field) => ({ query: { text: word, prefix: word === incomplete, fields: [field] }, filters: { $ids: [id] }, k: 1, include: [] })),
  );
  const pages = words.length ? (await scope.read("query", { queries, as_of: result.consistency.as_of }, signal)).queries : [];
  const rows = words.map((word, row) => {
    const scores = fields.map((_, column) => {
      const repeats = ranked[column].filter((each) => each === word).length;
      return repeats * (pages[row * fields.length + column].results[0]?.score ?? 0);
    });
    return { word, scores, sum: scores.reduce((a, b) => a + b, 0) };
  });
  return { fields, rows: rows.sort((a, b) => b.sum - a.sum) };
}

/** @param {{scope: Scope, result: Result, hit: Hit, part: Part}} props */
function Words({ scope, result, hit, part }) {
  const state = useLoad((signal) => wordScores(scope, result, part.source.node, hit.id, signal), [result]);
  return html`<section class="stack tight">
    <h4>What each word adds</h4>
    <${Loaded} state=${state}>
      ${(/** @type {Awaited<ReturnType<typeof wordScores>>} */ { fields, rows }) => {
        const rest = part.score - rows.reduce((sum, row) => sum + row.sum, 0);
        return html`<table class="words-table num" aria-label=${`Scores of ${plural(rows.length, "word")}`}>
          <thead>
            <tr>
              <th>Word</th>
              <td></td>
              ${fields.map((path) => html`<th><${Text} value=${labelOf(keysOf(path))} max=${16} /></th>`)}
            </tr>
          </thead>
          <tbody>
            ${rows.map(
              ({ word, scores, sum }) =>
                html`<tr class=${sum ? "" : "muted"}>
                  <th scope="row"><${Text} value=${word} max=${24} /></th>
                  <td><span class="meter score-bar" aria-hidden="true"><span class="words" style=${{ width: percent(sum / rows[0].sum) }}></span></span></td>
                  ${scores.map((value) => html`<td>${value ? score(value) : "–"}</td>`)}
                </tr>`,
            )}
            ${Math.abs(rest) > 0.001 * part.score &&
            html`<tr class="muted"><th scope="row" colspan="2">Other words and fields</th><td colspan=${fields.length}>${score(rest)}</td></tr>`}
          </tbody>
          <tfoot>
            <tr><th scope="row" colspan="2">Score of the words (BM25)</th><td colspan=${fields.length}><strong>${score(part.score)}</strong></td></tr>
          </tfoot>
        </table>`;
      }}
    <//>
    <p class="muted">Rare words add most, and more in a short text.</p>
  </section>`;
}
