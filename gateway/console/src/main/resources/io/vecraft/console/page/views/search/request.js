// What the search view asks the server: one request for a page of hits, whatever the mode.
import { categoriesOf, isCountable } from "../../lib/fields.js";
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

  /** @param {any} node */
  const pageQuery = (node) => ({
    ...(node ? { query: node } : {}),
    ...filterOf(params),
    k: PAGE,
    ...(offset ? { offset } : {}),
    ...(node?.text || node?.fuse ? { highlight: { passages: 2, length: 160 } } : {}),
  });
  const main = {
    ...pageQuery(plan.node),
    ...(facets.length ? { facets: Object.fromEntries(facets.map((path) => [path, { limit: FACET_VALUES }])) } : {}),
  };
  const sources = fused ? plan.sources : [];
  const queries = [
    main,
    ...sources.map(({ node }) => ({ query: node, ...filterOf(params), k: CANDIDATES, include: [] })),
    ...(sideBySide ? sources.map(({ node }) => pageQuery(node)) : []),
  ];
  const answer = await scope.read("query", { queries, ...momentOf({ at: pinned ?? params.at }) }, signal);
  /** @type {{results: Hit[], facets?: Record<string, import("../../lib/types.js").Facet>}[]} */
  const pages = answer.queries;
  const hits = pages[0].results;
  /** @type {Ranking[]} */
  const rankings = plan.sources.map((source, i) => ({ ...source, candidates: fused ? pages[1 + i].results : hits }));
  const candidates = new Set(rankings.flatMap((ranking) => ranking.candidates.map((hit) => hit.id))).size;
  return {
    params,
    plan,
    page,
    offset,
    hits,
    rankings,
    hasNext: hits.length === PAGE && offset + PAGE < (fused ? candidates : RESULTS_MAX),
    alone: sideBySide ? sources.map((_, i) => pages[1 + sources.length + i].results) : undefined,
    facets: pages[0].facets ?? {},
    body: { ...main, ...momentOf(params) },
    /** @type {{as_of: string, staleness_ms: number}} */
    consistency: answer.consistency_info,
    /** @type {{took_us: number}} */
    info: answer.search_info,
    /** @type {{message: string}[] | undefined} */
    warnings: answer.warnings,
  };
}
