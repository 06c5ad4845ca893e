// Reads the records of a map, within a bound on requests and on bytes.
import { valueAt } from "../../lib/fields.js";
import { filterOf, momentOf } from "../../lib/query.js";
import { vectorIn } from "../records/vectors.js";

/**
 * @typedef {import("../../components/scope.js").Scope} Scope
 * @typedef {import("../../lib/query.js").VectorKind} VectorKind
 * @typedef {{ids: string[], rows: Float32Array[], total: number, read: number, asOf: string, kind: VectorKind}} Sample
 */

export const RECORDS_MAX = 5000;
const REQUESTS_MAX = 8;
const BYTES_MAX = 32 << 20;
const FIRST_PAGE = 200;

/** Longer and sparse vectors are folded to this length, which keeps their distances roughly. */
const WIDTH = 384;

/** @param {number} index */
function scrambled(index) {
  const once = Math.imul(index ^ (index >>> 16), 0x45d9f3b);
  const twice = Math.imul(once ^ (once >>> 16), 0x45d9f3b);
  return (twice ^ (twice >>> 16)) >>> 0;
}

/**
 * A vector of any kind as a short dense one, to be compared by Euclidean distance. The rows of a multivector are averaged.
 * @param {import("../../lib/types.js").Vector} vector
 * @param {VectorKind} kind
 */
export function rowOf(vector, { kind, dimension, metric }) {
  const folded = kind === "sparse" || dimension > WIDTH;
  const row = new Float32Array(folded ? WIDTH : dimension);
  /** @type {(index: number, value: number) => void} */
  const add = (index, value) => {
    const hash = folded ? scrambled(index) : 0;
    row[folded ? (hash >>> 1) % WIDTH : index] += hash & 1 ? -value : value;
  };
  if (Array.isArray(vector)) {
    const rows = /** @type {number[][]} */ (kind === "multi" ? vector : [vector]);
    for (const values of rows) values.forEach((value, index) => add(index, value / rows.length));
  } else {
    vector.indices.forEach((index, i) => add(index, vector.values[i]));
  }
  const length = metric === "l2" ? 1 : Math.hypot(...row) || 1;
  return row.map((value) => value / length);
}

/**
 * @param {Scope} scope
 * @param {import("../../lib/router.js").Params} params
 * @param {VectorKind} kind
 * @param {AbortSignal} signal
 * @returns {Promise<Sample>}
 */
export async function readSample(scope, params, kind, signal) {
  const counted = await scope.read("vectors/count", { ...filterOf(params), ...momentOf(params) }, signal);
  /** @type {Sample} */
  const sample = { ids: [], rows: [], total: counted.count, read: 0, asOf: counted.consistency_info.as_of, kind };
  let bytes = 0;
  /** @param {string} text */
  const parse = (text) => {
    bytes += text.length;
    return JSON.parse(text);
  };
  let limit = FIRST_PAGE;
  let place = /** @type {object} */ ({ as_of: sample.asOf });
  for (let requests = 0; requests < REQUESTS_MAX && limit > 0; requests++) {
    const page = await scope.read("vectors/scroll", { ...filterOf(params), ...place, limit, include: ["vector"] }, signal, parse);
    for (const record of page.vectors) {
      const vector = vectorIn(record, kind.name);
      if (!vector) continue;
      sample.ids.push(record.id);
      sample.rows.push(rowOf(vector, kind));
    }
    sample.read += page.vectors.length;
    if (!page.cursor) break;
    place = { cursor: page.cursor };
    // The records so far show how many more fit.
    const fitting = Math.floor(((BYTES_MAX - bytes) * sample.read) / bytes);
    limit = Math.min(fitting, RECORDS_MAX - sample.read, RECORDS_MAX / 4);
  }
  return sample;
}

/**
 * The value of a field for each record of the sample. Of a list, its first element counts.
 * @param {Scope} scope
 * @param {Sample} sample
 * @param {import("../../lib/fields.js").Field} field
 * @param {AbortSignal} signal
 */
export async function readValues(scope, { ids, asOf }, field, signal) {
  const body = { filters: { $ids: ids }, k: ids.length, fields: [field.path], as_of: asOf };
  /** @type {import("../../lib/types.js").Hit[]} */
  const records = (await scope.read("query", body, signal)).results;
  const values = new Map(records.map((record) => [record.id, valueAt(record.metadata, field.keys)]));
  return ids.map((id) => [values.get(id)].flat()[0] ?? undefined);
}
