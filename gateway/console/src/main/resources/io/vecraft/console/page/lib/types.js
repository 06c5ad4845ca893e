// The answers of the API, as far as the views read them. openapi.json has all of their fields.

/**
 * @typedef {Record<string, unknown>} Metadata
 * @typedef {{code: string, message: string, field?: string, count?: number, reason?: string}} Warning
 * @typedef {number[] | number[][] | {indices: number[], values: number[]}} Vector
 * @typedef {{text: string, ranges: number[][], start: number, element?: number}} Passage
 * @typedef {Passage & {end: number, line: number, page?: number, heading?: string}} HitPassage
 * @typedef {{values: {value: unknown, count: number}[], scope: string, exact: boolean}} Facet
 *
 * @typedef {object} Hit a record in an answer
 * @property {string} id
 * @property {string} version
 * @property {Metadata} [metadata]
 * @property {number} [score]
 * @property {Record<string, Passage[]>} [highlights]
 * @property {HitPassage[]} [passages]
 * @property {number[]} [vector]
 * @property {Record<string, Vector>} [vectors]
 *
 * @typedef {object} Version
 * @property {string} kind
 * @property {string} version
 * @property {string} time
 * @property {string} principal
 * @property {string} request_id
 * @property {Metadata} [metadata] absent for a delete; empty for a caller who may not read all records
 *
 * @typedef {object} Collection
 * @property {string} name
 * @property {number} dimension
 * @property {string} metric
 * @property {string} [actual_metric]
 * @property {number} records
 * @property {string} created
 * @property {number} time_travel_window_s
 * @property {Record<string, string>} schema
 * @property {Record<string, {weight?: number, language?: string, spellings?: boolean}>} [text_fields]
 * @property {Record<string, {kind?: string, dimension?: number, metric?: string}>} [vectors]
 * @property {Record<string, string>} [indexes]
 * @property {{provider: string, model?: string, passages?: {tokens: number}}} [embedding]
 * @property {{field: string, default_s?: number, paused?: boolean}} [ttl]
 * @property {string} [audit]
 * @property {number} shards
 * @property {string[]} [aliases]
 * @property {string} [owner]
 * @property {{m: number, ef_construction: number, quantization: string, layout?: string}} index
 * @property {boolean} auto_layout
 * @property {boolean} [tenancy]
 * @property {Warning[]} [warnings]
 *
 * @typedef {object} Summary a collection in the list; it has the numbers that the caller may see
 * @property {string} name
 * @property {string[]} aliases
 * @property {boolean} tenancy
 * @property {string[]} text_fields
 * @property {number} dimension
 * @property {string} metric
 * @property {{provider: string, model?: string}} [embedding]
 * @property {number} named_vectors
 * @property {number} [records]
 * @property {{unserved: number, staleness_ms: number, indexed_vectors: number, not_indexed_vectors: number, used_bytes?: number}} [shard_totals]
 * @property {Warning[]} [warnings]
 */

export {};
