// What the values of a column have in common, and the type that follows from it.
import { cut } from "../../../lib/format.js";
import { isNumber, textOf } from "../../../lib/json.js";
import { isBlank, isCode, isMarker, NOTATIONS, vectorOf } from "./values.js";

const EXAMPLES = 3;
const DISTINCT_MAX = 1000;

/** After so many values that it cannot read, a notation is no longer tried. */
const MISSES_MAX = 20;

export const ID_NAMES = /^(_?id|uuid)$/i;
const VECTOR_NAMES = /^(vectors?|embeddings?|embs?|vec|dense_vector|values)$/i;
const TEXT_NAMES = /^(text|title|name|description|body|content|summary|abstract|question|answer|comment)$/i;

/** @typedef {{hits: number, misses: number, whole: boolean, miss?: {line: number, value: string}}} Trial */

export class ColumnProfile {
  values = 0;
  /** @type {string[]} */
  examples = [];
  /** Values that are texts or lists of texts, and their sizes. */
  texts = 0;
  words = 0;
  longest = 0;
  distinct = new Set();
  /** @type {number | undefined} The length of all its vectors; 0 if a value is none, or has another length. */
  dimension;
  /** @type {Record<string, Trial>} */
  trials = Object.fromEntries(Object.keys(NOTATIONS).map((name) => [name, { hits: 0, misses: 0, whole: true }]));
  /** @type {Record<string, string>} By the kind of notation, a value that two of them read differently. */
  ambiguous = {};
  /** The notation of numbers that the other columns suggest. */
  decimalMark = "";
  /** @type {Map<string, number> | undefined} The line of each value, while the column may be the id. */
  ids;
  repeatedId = "";

  /**
   * @param {string} name
   * @param {boolean} untyped whether all values are texts, as in CSV
   */
  constructor(name, untyped) {
    this.name = name;
    this.untyped = untyped;
    this.ids = ID_NAMES.test(name) ? new Map() : undefined;
  }

  /**
   * @param {unknown} raw
   * @param {number} line
   */
  add(raw, line) {
    const value = typeof raw === "string" ? raw.trim() : raw;
    if (value === null || value === "" || (this.untyped && isBlank(String(value)))) return;
    this.values++;
    if (this.examples.length < EXAMPLES && this.values < DISTINCT_MAX) {
      const example = cut(textOf(value), 80);
      if (!this.examples.includes(example)) this.examples.push(example);
    }
    if (this.ids) this.#addId(textOf(value), line);
    if (this.dimension !== 0) {
      const length = vectorOf(value)?.length ?? 0;
      this.dimension = length === (this.dimension ?? length) ? length : 0;
    }
    const parts = Array.isArray(value) ? value : [value];
    if (parts.every((part) => typeof part === "string")) this.#addText(parts);
    if (!(this.untyped && isMarker(String(value)))) this.#tryNotations(value, line);
  }

  /**
   * @param {string} id
   * @param {number} line
   */
  #addId(id, line) {
    const earlier = this.ids?.get(id);
    if (earlier === undefined) return void this.ids?.set(id, line);
    this.repeatedId = `Lines ${earlier} and ${line} both have “${cut(id, 40)}”`;
    this.ids = undefined;
  }

  /** @param {string[]} parts */
  #addText(parts) {
    this.texts++;
    for (const part of parts) this.longest = Math.max(this.longest, part.length);
    if (this.texts > DISTINCT_MAX) return;
    const first = (parts[0] ?? "").slice(0, 200);
    // Chinese, Japanese and Thai have no blanks between words.
    this.words += first.split(/\s+|[\u0e00-\u0e7f]{4}|[\u3040-\u9fff]{2}/).length;
    this.distinct.add(first);
  }

  /**
   * @param {unknown} value
   * @param {number} line
   */
  #tryNotations(value, line) {
    /** @type {Record<string, string>} */
    const readings = {};
    for (const name in NOTATIONS) {
      const trial = this.trials[name];
      if (trial.misses > MISSES_MAX) continue;
      const read = this.#read(name, value);
      if (read === undefined) {
        trial.misses++;
        trial.miss ??= { line, value: cut(textOf(value), 40) };
        continue;
      }
      const { kind } = NOTATIONS[name];
      trial.hits++;
      trial.whole &&= /^-?\d{1,18}$/.test(String(read));
      if ((readings[kind] ??= String(read)) !== String(read)) this.ambiguous[kind] ??= String(value);
    }
  }

  /**
   * A value of JSON keeps its type: a text of digits stays a text.
   * @param {string} notation
   * @param {unknown} value
   */
  #read(notation, value) {
    if (typeof value === "boolean") return notation === "bool" ? value : undefined;
    if (isNumber(value)) return notation === "point" ? value : undefined;
    if (typeof value !== "string" || value.length > 64 || !(this.untyped || notation === "iso")) return undefined;
    return NOTATIONS[notation].kind === "number" && isCode(value) ? undefined : NOTATIONS[notation].read(value);
  }

  /**
   * The notations of a kind that read all values.
   * @param {string} kind
   */
  fitting(kind) {
    return notationsOf(kind).filter((name) => this.trials[name].hits > 0 && this.trials[name].misses === 0);
  }

  /**
   * The notation to read the column with; empty if only the user can tell.
   * @param {string} kind
   */
  notation(kind) {
    const fitting = this.fitting(kind);
    const ranked = notationsOf(kind).sort((a, b) => this.trials[b].hits - this.trials[a].hits);
    const candidates = fitting.length ? fitting : ranked.filter((name) => this.trials[name].hits === this.trials[ranked[0]].hits);
    if (candidates.length === 1 || !this.ambiguous[kind]) return candidates[0] ?? "";
    return kind === "number" ? this.decimalMark : "";
  }

  get isVector() {
    return Boolean(this.dimension) && (VECTOR_NAMES.test(this.name) || Number(this.dimension) >= 32);
  }

  get wordsPerValue() {
    return this.words / Math.max(1, Math.min(this.texts, DISTINCT_MAX));
  }

  /** The type of the column as a field of the metadata. */
  get type() {
    if (this.fitting("bool").length) return "bool";
    if (this.fitting("number").length) return this.trials[this.notation("number")]?.whole ? "integer" : "float";
    if (this.fitting("datetime").length) return "datetime";
    if (this.texts < this.values) return "json";
    const unique = this.distinct.size > 0.9 * Math.min(this.texts, DISTINCT_MAX);
    const prose = this.wordsPerValue >= (unique ? 2.5 : 5) || this.longest > 256;
    return prose || TEXT_NAMES.test(this.name) ? "text" : "keyword";
  }

  /** Why a column is not of the type that most of its values have; empty if nothing stands out. */
  get oddity() {
    if (!["text", "keyword", "json"].includes(this.type)) return "";
    const [name, { hits, misses, miss }] = Object.entries(this.trials).sort(([, a], [, b]) => b.hits - a.hits)[0];
    if (!miss || hits <= misses || misses > MISSES_MAX) return "";
    const kind = { bool: "true or false", number: "a plain number", datetime: "a date" }[NOTATIONS[name].kind];
    return `Line ${miss.line} has “${miss.value}”, which is not ${kind} like the others.`;
  }
}

/** @param {string} kind */
export function notationsOf(kind) {
  return Object.keys(NOTATIONS).filter((name) => NOTATIONS[name].kind === kind);
}

/**
 * A number such as 1.234 is read as the other columns of its file are written.
 * @param {ColumnProfile[]} columns
 * @param {string} [separator]
 */
export function settleDecimalMarks(columns, separator = ",") {
  const shown = new Set(columns.map((column) => column.fitting("number")).filter((fit) => fit.length === 1).flat());
  for (const column of columns) {
    // Where commas are decimal marks, files have semicolons.
    const usual = !separator.startsWith(";") && column.ambiguous.number?.includes(".") ? "point" : "";
    column.decimalMark = shown.size === 1 ? [...shown][0] : shown.size === 0 ? usual : "";
  }
}
