// Turns the parameters of the address into the query tree that all views of a collection share.
import { isObject } from "./json.js";

/**
 * @typedef {import("./types.js").Collection} Collection
 * @typedef {{name: string, kind: string, dimension: number, metric: string}} VectorKind the default vector has the name ""
 * @typedef {{kind: "words" | "vector", label: string, node: any}} Source
 *
 * @typedef {object} Plan
 * @property {Source[]} sources those that rank; none if nothing is searched
 * @property {any} [node] the query
 * @property {boolean} choosable whether both words and a vector could rank
 * @property {string} [using] the vector of a search by vector
 * @property {string} [problem] why the collection cannot answer this search
 */

/** Records that each source passes on to a fusion: the server's default. */
export const CANDIDATES = 100;

/** The server's bound of `offset` + `k`. */
export const RESULTS_MAX = 10_000;

/**
 * @param {Collection} collection
 * @returns {VectorKind[]}
 */
export function vectorsOf(collection) {
  const named = Object.entries(collection.vectors ?? {}).map(([name, { kind, dimension, metric }]) => ({
    name,
    kind: kind ?? "dense",
    dimension: dimension ?? 0,
    metric: metric ?? "cosine",
  }));
  const { dimension, actual_metric: metric = collection.metric } = collection;
  return dimension ? [{ name: "", kind: "dense", dimension, metric }, ...named] : named;
}

/**
 * The vectors that can find records. A multivector has no index.
 * @param {Collection} collection
 */
export function searchableVectors(collection) {
  return vectorsOf(collection).filter((vector) => vector.kind !== "multi");
}

/** @param {Collection} collection */
export function hasWords(collection) {
  return Object.keys(collection.text_fields ?? {}).length > 0;
}

/**
 * Whether typos and incomplete words can be searched for.
 * @param {Collection} collection
 */
export function hasSpellings(collection) {
  return hasWords(collection) && Object.values(collection.text_fields ?? {}).every((field) => field.spellings !== false);
}

/**
 * A dense or sparse vector that is pasted into the search box.
 * @param {string} text
 */
function pastedVector(text) {
  try {
    const value = /^[[{]/.test(text) ? JSON.parse(text) : undefined;
    const dense = Array.isArray(value) && value.length > 1 && value.every((element) => typeof element === "number");
    return dense || (isObject(value) && "indices" in value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * @param {Collection} collection
 * @param {import("./router.js").Params} params
 * @returns {Plan}
 */
export function planOf(collection, { q = "", prefix, like, using, mode }) {
  const text = q.trim();
  const vectors = searchableVectors(collection);
  const vector = vectors.length > 0 ? pastedVector(text) : undefined;
  if (like || vector) {
    if (vectors.length === 0) return { sources: [], choosable: false, problem: "It has no vector to compare records by." };
    const fitting = vectors.filter(({ kind, dimension }) => like || (Array.isArray(vector) ? dimension === vector.length : kind === "sparse"));
    // If none fits, the server's refusal names the length that it expects.
    const { name } = fitting.find((kind) => kind.name === using) ?? fitting[0] ?? vectors[0];
    const node = { nearest: { ...(like ? { id: like } : { vector }), ...(name ? { using: name } : {}) } };
    return { sources: [{ kind: "vector", label: name || "Vector", node }], node, choosable: false, using: name };
  }
  if (!text) return { sources: [], choosable: false };

  /** @type {Source[]} */
  const available = [];
  // As in the server's searches, typos are corrected where words rank alone.
  const alone = !collection.embedding || mode === "words";
  const forgiving = hasSpellings(collection) ? { ...(alone && { typos: true }), ...(prefix && q.endsWith(text) ? { prefix: true } : {}) } : {};
  if (hasWords(collection)) available.push({ kind: "words", label: "Words", node: { text, ...forgiving } });
  if (collection.embedding) available.push({ kind: "vector", label: "Vector", node: { nearest: { text } } });
  if (available.length === 0) {
    const instead = vectors.length > 0 ? "Paste a vector, or choose “More like this” at a record." : "Use a filter.";
    return { sources: [], choosable: false, problem: `It has neither a text field nor an embedding. ${instead}` };
  }
  const chosen = available.filter((source) => source.kind === mode);
  const sources = chosen.length > 0 ? chosen : available;
  const node = sources.length > 1 ? { fuse: sources.map((source) => source.node) } : sources[0].node;
  return { sources, node, choosable: available.length > 1 };
}

/**
 * The fields of a request that the filter of the address gives. The server reads both forms of a filter from a text.
 * @param {import("./router.js").Params} params
 */
export function filterOf({ filter }) {
  return filter?.trim() ? { filters: filter } : {};
}

/**
 * The fields of a request that the moment of the address gives.
 * @param {import("./router.js").Params} params
 */
export function momentOf({ at }) {
  return at ? { as_of: at } : {};
}

/**
 * Whether a failure is that of the filter, which the filter's box shows.
 * @param {unknown} error
 */
export function isFilterError(error) {
  return /** @type {{code?: string} | undefined} */ (error)?.code === "invalid_filter";
}
