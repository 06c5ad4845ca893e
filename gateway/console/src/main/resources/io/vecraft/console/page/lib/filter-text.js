// Writes and inspects filters in their text form. Whether a filter is valid, only the server decides.
import { keysOf } from "./fields.js";
import { parse, stringify, textOf } from "./json.js";

/**
 * @typedef {{text: string, start: number, end: number}} Token
 * @typedef {import("./fields.js").Field} Field
 */

const KEYWORD = /^(AND|OR|NOT|IN|IS|NULL|TRUE|FALSE)$/i;
const NAME = /^[\p{L}_][\p{L}\p{M}\p{N}_-]*$/u;
const TOKEN = /'(?:[^']|'')*'?|(?:"(?:[^"]|"")*"?|[\p{L}\p{M}\p{N}_.+\\-])+|[=!<>]+|\S/gu;

/**
 * A path with its dots and quoted keys is one token.
 * @param {string} filter
 * @returns {Token[]}
 */
export function tokensOf(filter) {
  return [...filter.matchAll(TOKEN)].map(({ 0: text, index }) => ({ text, start: index, end: index + text.length }));
}

/** @param {string[]} keys */
export function nameText(keys) {
  return keys.map((key) => (NAME.test(key) && !KEYWORD.test(key) ? key : `"${key.replaceAll('"', '""')}"`)).join(".");
}

/** @param {unknown} value */
export function valueText(value) {
  return typeof value === "string" ? `'${value.replaceAll("'", "''")}'` : textOf(value);
}

/** @param {string} filter */
export function isObjectForm(filter) {
  return filter.trimStart().startsWith("{");
}

/**
 * The parts of a filter that must all hold.
 * @param {string} filter
 */
function conjuncts(filter) {
  const parts = [];
  let depth = 0;
  let start = 0;
  for (const token of tokensOf(filter)) {
    depth += token.text === "(" ? 1 : token.text === ")" ? -1 : 0;
    const word = depth === 0 ? token.text.toUpperCase() : "";
    if (word === "OR") return [`(${filter.trim()})`];
    if (word === "AND") {
      parts.push(filter.slice(start, token.start));
      start = token.end;
    }
  }
  return [...parts, filter.slice(start)].map((part) => part.trim()).filter(Boolean);
}

/**
 * Whether a filter demands a value of a field, and the filter with that demand added or removed.
 * @param {string} filter
 * @param {string} path
 * @param {unknown} value
 * @returns {{active: boolean, toggled: string}}
 */
export function withValue(filter, path, value) {
  const objects = objectConjuncts(filter);
  // A box of one line cannot hold a line break, but JSON can write one.
  const asObject = objects || (!filter.trim() && /[\r\n]/.test(path + textOf(value)));
  const parts = asObject ? (objects ?? []) : conjuncts(filter);
  const condition = asObject ? stringify({ [path]: value }) : `${nameText(keysOf(path))} = ${valueText(value)}`;
  const active = parts.includes(condition);
  const next = active ? parts.filter((part) => part !== condition) : [...parts, condition];
  return { active, toggled: asObject && next.length > 1 ? `{"$and":[${next.join(",")}]}` : next.join(" AND ") };
}

/**
 * A valid filter, narrowed to the records that have a vector.
 * @param {string} filter
 * @param {string} name of the vector; empty for the default one
 */
export function withVector(filter, name) {
  if (isObjectForm(filter)) return `{"$and":[${filter},${stringify({ $has_vector: name || true })}]}`;
  return [...conjuncts(filter), `HAS_VECTOR(${name && valueText(name)})`].join(" AND ");
}

/**
 * @param {string} filter
 * @returns {string[] | undefined} undefined unless the filter is an object in JSON
 */
function objectConjuncts(filter) {
  if (!isObjectForm(filter)) return undefined;
  try {
    const object = parse(filter);
    /** @type {unknown[]} */
    const parts = Object.keys(object).length === 1 && Array.isArray(object.$and) ? object.$and : [object];
    return parts.map((part) => stringify(part));
  } catch {
    return undefined;
  }
}

/**
 * The token that the server's message points at. Its columns count code points.
 * @param {string} filter
 * @param {string} message
 * @returns {{start: number, end: number} | undefined}
 */
export function placeOfError(filter, message) {
  const [, line, column] = [...message.matchAll(/ at line (\d+), column (\d+)/g)].at(-1) ?? [];
  const lines = filter.split("\n");
  if (!line || Number(line) > lines.length) return undefined;
  const above = lines.slice(0, Number(line) - 1).reduce((length, text) => length + text.length + 1, 0);
  const start = above + [...lines[Number(line) - 1]].slice(0, Number(column) - 1).join("").length;
  return { start, end: tokensOf(filter).find((token) => token.end > start)?.end ?? start };
}

/**
 * What can be written at the caret. It replaces the characters from `start` to `end`, of which `typed` precede the caret.
 * @param {string} filter
 * @param {number} caret
 * @param {Field[]} fields
 * @returns {{expects: "field" | "operator" | "value" | "connective" | "", field?: Field, start: number, end: number, typed: string}}
 */
export function contextAt(filter, caret, fields) {
  const tokens = tokensOf(filter);
  const current = tokens.find((token) => token.start < caret && caret <= token.end && !/^[(),=!<>]/.test(token.text));
  const { start, end } = current ?? { start: caret, end: caret };
  const before = tokens.filter((token) => token.end <= start).map((token) => token.text);
  const place = { start, end, typed: filter.slice(start, caret) };
  /** @param {string | undefined} text */
  const named = (text) => fields.find((field) => nameText(field.keys) === text);
  const last = before.at(-1) ?? "AND";
  const opener = before.lastIndexOf("(");
  if (isObjectForm(filter)) return { ...place, expects: "" };
  if (/^[=!<>]/.test(last)) return { ...place, expects: "value", field: named(before.at(-2)) };
  if (opener > before.lastIndexOf(")") && /^IN$/i.test(before[opener - 1] ?? "")) {
    const field = named(before[opener - 2]) ?? named(before[opener - 3]);
    return { ...place, expects: /^[(,]$/.test(last) ? "value" : "", field };
  }
  if (/^NOT$/i.test(last) && !/^(AND|OR|\()$/i.test(before.at(-2) ?? "AND")) return { ...place, expects: "" };
  if (/^(AND|OR|NOT|\()$/i.test(last)) return { ...place, expects: "field" };
  if (/^(IN|IS|LIKE|ESCAPE|DATETIME|,)$/i.test(last)) return { ...place, expects: "" };
  const endsCondition = /^(['\d.+)-]|(TRUE|FALSE|NULL|EMPTY)$)/i.test(last);
  return { ...place, expects: endsCondition ? "connective" : "operator", field: named(last) };
}
