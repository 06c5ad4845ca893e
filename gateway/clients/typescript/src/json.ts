import { invalid } from "./errors.js";

/** The fields of requests that hold a filter. */
const FILTERS = new Set(["filters", "if_matches"]);

/** What a value is a part of. Within metadata, the names of fields mean nothing. */
type Part = "request" | "filter" | "metadata";

/** JSON of a value. It refuses all that `JSON.stringify` would silently change or leave out. */
export function encode(value: unknown, path = "", part: Part = "request"): string {
  switch (typeof value) {
    case "string":
    case "boolean":
      return JSON.stringify(value);
    case "bigint":
      return value.toString();
    case "number":
      if (!Number.isFinite(value)) throw invalid(path, `${value} is not a finite number`);
      return JSON.stringify(value);
    case "object":
      return value === null ? "null" : encodeObject(value, path, part);
    default:
      throw invalid(path, `${typeof value} is no value of JSON`);
  }
}

function encodeObject(value: object, path: string, part: Part): string {
  if (value instanceof Date && Number.isNaN(value.getTime())) {
    throw invalid(path, "the date is invalid");
  }
  if ("toJSON" in value && typeof value.toJSON === "function") {
    return encode(value.toJSON(), path, part);
  }
  if (Array.isArray(value) || (ArrayBuffer.isView(value) && "length" in value)) {
    const items = Array.from(value as ArrayLike<unknown>);
    // This is the way of vectors, whose numbers are too many to name each.
    if (items.every(Number.isFinite)) return JSON.stringify(items);
    return `[${items.map((item, index) => encode(item, `${path}[${index}]`, part))}]`;
  }
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    throw invalid(path, `a ${value.constructor?.name} needs toJSON; or pass a plain object`);
  }
  const fields = Object.entries(value)
    // Without one of its conditions, a filter would match other records, or all.
    .filter(([, field]) => field !== undefined || part === "filter")
    .map(([name, field]) => {
      const inner = part === "request" ? partOf(name) : part;
      return `${JSON.stringify(name)}:${encode(field, path ? `${path}.${name}` : name, inner)}`;
    });
  return `{${fields}}`;
}

function partOf(name: string): Part {
  return FILTERS.has(name) ? "filter" : name === "metadata" ? "metadata" : "request";
}

const LONG_INTEGER = /[:,[]\s*-?\d{16,}\s*[,\]}]/;
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** The server stores no text with a lone surrogate. */
const MARK = "\ud800";

/** Like `JSON.parse`, but an integer that a number cannot hold becomes a bigint. */
export function decode(text: string): unknown {
  if (!LONG_INTEGER.test(text)) return JSON.parse(text);
  const marked = text.replace(TOKEN, (token) =>
    /^-?\d{16,}$/.test(token) && String(Number(token)) !== token ? `"${MARK}${token}"` : token,
  );
  return JSON.parse(marked, (_, value) =>
    typeof value === "string" && value.startsWith(MARK) ? BigInt(value.slice(1)) : value,
  );
}
