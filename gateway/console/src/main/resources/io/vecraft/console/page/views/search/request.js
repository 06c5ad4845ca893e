// What the search view asks the server: one request for a page of hits, whatever the mode.
import { categoriesOf, isCountable, isNumeric, valueAt } from "../../lib/fields.js";
import { isNumber } from "../../lib/json.js";
import { CANDIDATES, filterOf, momentOf, planOf, RESULTS_MAX } from "../../lib/query.js";
import { pageOf } from "../../lib/router.js";

/**
 * @typedef {import("../../lib/types.js").Hit} Hit
 * @typedef {import("../../lib/query.js").Source & {candidates: Hit[]}} Ranking
 * @typedef {Awaited<ReturnType<typeof search>>} Result
 */

export const PAGE = 10;
export const FACET_VALUES = 8;
const FACETS = 5;
const RANGES = 3;
const PASSAGES = 3;

/**
 * @param {import("../../components/scope.js").Scope} scope
 * @param {import("../../lib/router.js").Params} params
 */
function facetPaths({ fields, collection }, params) {
  const usual = categoriesOf(fields).filter((field) => isCountable(field, collection));
  const chosen = fields.filter((field) => field.path === params.facet);
  return [...new Set([...usual.slice(0, FACETS), ...chosen].map((field) => field.path))];
}

/**
 * @param {import("../../components/scope.js").Scope} scope
 * @param {import("../../lib/router.js").Params} params
 */
function rangeFields({ fields, collection }, params) {
  return fields.filter((field) => isNumeric(field) && isCountable(field, collection)).filter((field, i) => i < RANGES || field.path === params.facet);
}

/**
 * The number that has put a record first in an order by its field.
 * @param {Hit | undefined} record
 * @param {string[]} keys
 * @param {number} end 0 for the least of a list, -1 for the greatest
 */
function endOf(record, keys, end) {
  return [valueAt(record?.metadata, keys)].flat().filter(isNumber).sort((a, b) => Number(a) - Number(b)).at(end);
}

/**
 * Beside the page, it reads each source by itself at the same timestamp. That explains the fusion.
 * @param {import("../../components/scope.js").Scope} scope
 * @param {import("../../lib/router.js").Params} params
 * @param {string | undefined} pinned the timestamp of the first page
 * @param {AbortSignal} signal
 */
export async function search(scope, params, pinned, signal) {
  const plan = planOf(scope.collection, params);
  const fused = plan.sources.length > 1;
  const sideBySide = fused && params.mode === "compare";
  const page = pageOf(params, RESULTS_MAX / PAGE);
  const offset = (page - 1) * PAGE;
  const facets = sideBySide ? [] : facetPaths(scope, params);
  const numbers = sideBySide ? [] : rangeFields(scope, params);
  // A vector ranks every record, and each filter gives other candidates. Their counts would change with a click on them.
  const byWords = plan.sources.every(({ kind }) => kind === "words");
  const facet = byWords ? { limit: FACET_VALUES } : { limit: FACET_VALUES, scope: "filter" };

  // Other records are shown by their highlights, which cover all text fields.
  const hasDocuments = scope.collection.embedding ? scope.collection.embedding.passages : "sync.names" in (scope.collection.text_fields ?? {});
  /** @param {number} passages */
  const showing = (passages) => (hasDocuments ? { passages } : scope.collection.dimension ? {} : { passages: 0 });
  /** @param {any} node */
  const pageQuery = (node) => ({
    ...(node ? { query: node } : {}),
    ...filterOf(params),
    k: PAGE,
    ...(offset ? { offset } : {}),
    ...(node?.text || node?.fuse ? { highlight: { passages: 2, length: 160 } } : {}),
    ...(node ? showing(PASSAGES) : {}),
  });
  const main = {
    ...pageQuery(plan.node),
    ...(facets.length ? { facets: Object.fromEntries(facets.map((path) => [path, facet])) } : {}),
  };
  const sources = fused ? plan.sources : [];
  const queries = [
    { ...main, total: true },
    ...sources.map(({ node }) => ({ query: node, ...filterOf(params), k: CANDIDATES, include: [], ...showing(0) })),
    ...(sideBySide ? sources.map(({ node }) => pageQuery(node)) : []),
    ...numbers.flatMap(({ path }) =>
      ["asc", "desc"].map((direction) => ({ query: byWords ? plan.node : undefined, ...filterOf(params), k: 1, fields: [path], order_by: [{ field: path, direction }] })),
    ),
  ];
  const answer = await scope.read("query", { queries, ...momentOf({ at: pinned ?? params.at }) }, signal);
  /** @type {{results: Hit[], total: {count: number, scope: string}, corrections?: Record<string, string>, facets?: Record<string, import("../../lib/types.js").Facet>}[]} */
  const pages = answer.queries;
  const hits = pages[0].results;
  /** @type {Ranking[]} */
  const rankings = plan.sources.map((source, i) => ({ ...source, candidates: fused ? pages[1 + i].results : hits }));
  const { total } = pages[0];
  const firstEnd = pages.length - 2 * numbers.length;
  const ends = pages.slice(firstEnd).map(({ results }) => results[0]);
  return {
    params,
    plan,
    page,
    offset,
    hits,
    rankings,
    // A vector alone has further pages than the candidates that are counted.
    total: fused || byWords ? total : undefined,
    hasNext: hits.length === PAGE && offset + PAGE < Math.min(RESULTS_MAX, fused || byWords ? total.count : Infinity),
    alone: sideBySide ? sources.map((_, i) => pages[1 + sources.length + i].results) : undefined,
    corrections: pages[0].corrections ?? {},
    facets: pages[0].facets ?? {},
    ranges: numbers.map(({ path, keys }, i) => ({ path, least: endOf(ends[2 * i], keys, 0), greatest: endOf(ends[2 * i + 1], keys, -1) })),
    byWords,
    body: { ...main, ...momentOf(params) },
    /** @type {{as_of: string, staleness_ms: number}} */
    consistency: answer.consistency_info,
    /** @type {{took_us: number}} */
    info: answer.search_info,
    // The user has not asked for the order that finds the ends of a range.
    warnings: /** @type {import("../../lib/types.js").Warning[]} */ (answer.warnings ?? []).filter(
      ({ field = "" }) => Number(/^queries\[(\d+)]/.exec(field)?.[1] ?? 0) < firstEnd,
    ),
  };
}
