// JSON objects one after the other, on any number of lines, or in one array.
import { cut } from "../../../lib/format.js";
import { isObject, parse } from "../../../lib/json.js";
import { FileError, lineEnds, RECORD_CHARS_MAX } from "./text.js";

/** The fields that exports of vector databases keep the metadata in. */
const CONTAINERS = ["metadata", "payload"];

/** A field of such a container gets this before its name if the record has that name too. */
export const NESTED = "metadata.";

/**
 * The offset after the object that begins at `start`, or -1 if the text ends before it.
 * @param {string} text
 * @param {number} start
 */
function endOfObject(text, start) {
  const marks = /[{}"\n]|\\[^\n]/g;
  marks.lastIndex = start;
  let depth = 0;
  let quoted = false;
  for (let mark = marks.exec(text); mark; mark = marks.exec(text)) {
    if (mark[0] === '"') quoted = !quoted;
    // No text has a line end, so the parser can name this fault at once.
    else if (quoted && mark[0] === "\n") return marks.lastIndex;
    else if (!quoted && mark[0] === "{") depth++;
    else if (!quoted && mark[0] === "}" && --depth === 0) return marks.lastIndex;
  }
  return -1;
}

/**
 * @param {string} json
 * @param {number} line
 */
function valuesOf(json, line) {
  let object;
  try {
    object = parse(json);
  } catch (error) {
    throw new FileError(`The object in line ${line} is not valid JSON: ${cut(/** @type {Error} */ (error).message, 200)}`);
  }
  const values = new Map(Object.entries(object));
  const container = CONTAINERS.find((name) => isObject(object[name]));
  if (container) {
    values.delete(container);
    // An export has the version that the record had in its database.
    if (/^\d{17,}$/.test(object.version)) values.delete("version");
    for (const [name, value] of Object.entries(object[container])) values.set(values.has(name) ? NESTED + name : name, value);
  }
  return values;
}

/**
 * @param {AsyncIterable<string>} texts
 * @returns {AsyncGenerator<import("./source.js").Row[]>}
 */
export async function* jsonRows(texts) {
  let rest = "";
  let line = 1;
  let openArrays = 0;
  const unclosed = () => new FileError(`The object that begins in line ${line} does not end: a brace is missing, or the file is cut off.`);
  for await (const text of texts) {
    rest += text;
    const rows = [];
    let at = 0;
    while (at < rest.length) {
      const next = rest[at];
      if (next === "{") {
        const end = endOfObject(rest, at);
        if (end < 0) break;
        const json = rest.slice(at, end);
        rows.push({ line, values: valuesOf(json, line) });
        line += lineEnds(json);
        at = end;
      } else if (/[\s,[\]]/.test(next)) {
        line += Number(next === "\n");
        openArrays += Number(next === "[") - Number(next === "]");
        at++;
      } else {
        const found = cut(rest.slice(at, at + 100).split("\n")[0], 40);
        throw new FileError(`Line ${line} has “${found}” where a record should begin. Each record is a JSON object: {…}.`);
      }
    }
    rest = rest.slice(at);
    yield rows;
    if (rest.length > RECORD_CHARS_MAX) throw unclosed();
  }
  if (rest) throw unclosed();
  if (openArrays > 0) throw new FileError(`The array does not end in line ${line}: the file is cut off.`);
}
