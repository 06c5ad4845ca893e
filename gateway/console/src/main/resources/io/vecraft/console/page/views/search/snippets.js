// A query as a program. Users' text stays a literal of each language, and no credential is ever part of one.
import { collectionPath } from "../../lib/api.js";
import { isObject } from "../../lib/json.js";

/** @typedef {{endpoint: string, collection: string, tenant?: string, needsKey: boolean, body: any}} Call */

/** Characters that would reorder or break the lines of a program, or that a terminal would act on. */
const INVISIBLE = /[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;

/**
 * JSON, whose texts are also literals of Python and Java.
 * @param {unknown} value
 */
function json(value) {
  return JSON.stringify(value).replace(INVISIBLE, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/**
 * A value in one line. A query has no booleans and no null, so this is JSON and Python alike.
 * @param {unknown} value
 * @returns {string}
 */
function literal(value) {
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (!isObject(value)) return json(value);
  return `{${Object.entries(value).map(([key, inner]) => `${json(key)}: ${literal(inner)}`).join(", ")}}`;
}

/**
 * @param {object} body
 * @param {string} indent
 */
function block(body, indent) {
  return `{\n${Object.entries(body).map(([key, value]) => `${indent}${json(key)}: ${literal(value)}`).join(",\n")}\n}`;
}

/** @param {string} text */
function shell(text) {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** @param {Call} call */
function curl({ endpoint, collection, tenant, needsKey, body }) {
  return [
    `curl ${shell(`${endpoint}/${collectionPath(collection)}/query`)}`,
    ...(needsKey ? ['-H "X-Api-Key: $VECRAFT_API_KEY"'] : []),
    ...(tenant ? [`-H ${shell(`X-Tenant: ${tenant}`)}`] : []),
    `--json ${shell(block(body, "  "))}`,
  ].join(" \\\n  ");
}

/** @param {Call} call */
function python({ endpoint, collection, tenant, body }) {
  return `import vecraft

db = vecraft.connect(${json(endpoint)})
hits = db.collection(${json(collection)})${tenant ? `.tenant(${json(tenant)})` : ""}.query(${block(body, "    ")})
for hit in hits:
    print(hit.id, hit.score)`;
}

/**
 * @param {any} node
 * @returns {string}
 */
function javaNode({ text, nearest, fuse }) {
  if (fuse) return `QueryNode.fuse(\n        ${fuse.map(javaNode).join(",\n        ")})`;
  if (!nearest) return `QueryNode.text(${json(text)})`;
  const using = nearest.using ? `.using(${json(nearest.using)})` : "";
  if (nearest.id) return `QueryNode.nearestToRecord(${json(nearest.id)})${using}`;
  if (nearest.text) return `QueryNode.nearestToText(${json(nearest.text)})`;
  /** @param {number[]} values */
  const floats = (values) => values.map((value) => `${value}f`).join(", ");
  if (Array.isArray(nearest.vector)) return `QueryNode.nearest(${floats(nearest.vector)})${using}`;
  // Java has no unsigned int, so the client takes the same 32 bits.
  const indices = nearest.vector.indices.map((/** @type {number} */ index) => index | 0).join(", ");
  return `QueryNode.nearest(VectorValue.sparse(new int[] {${indices}}, new float[] {${floats(nearest.vector.values)}}))${using}`;
}

/** @param {Call & {asOf: string}} call */
function java({ endpoint, collection, tenant, body, asOf }) {
  const steps = [
    body.query ? `Query.of(${javaNode(body.query)})` : "Query.all()",
    body.filters && `filter(${json(body.filters)})`,
    `k(${body.k})`,
    body.offset && `offset(${body.offset})`,
    body.passages && `passages(${body.passages})`,
    body.highlight && `highlight(${body.highlight.passages}, ${body.highlight.length})`,
    ...Object.entries(body.facets ?? {}).map(([path, { limit, scope }]) => `${scope ? "facetOfFilter" : "facet"}(${json(path)}, ${limit})`),
    body.as_of && `consistency(Consistency.asOf(${asOf}L))`,
  ];
  return `import io.vecraft.client.*;

try (VecraftClient client = VecraftClient.connect(${json(endpoint)})) {
  Query query = ${steps.filter(Boolean).join("\n      .")};
  for (var hit : client${tenant ? `.tenant(${json(tenant)})` : ""}.query(${json(collection)}, query)) {
    System.out.println(hit.id() + " " + hit.score());
  }
}`;
}

/** @type {Record<string, (call: Call & {asOf: string}) => string>} */
export const SNIPPETS = { curl, Python: python, Java: java };
