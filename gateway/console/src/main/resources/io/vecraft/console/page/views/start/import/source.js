// Finds how a file is written, and reads it as rows. The file is never in memory as a whole.
import { isObject } from "../../../lib/json.js";
import { ColumnProfile, settleDecimalMarks } from "./columns.js";
import { csvRows, layoutOf } from "./csv.js";
import { jsonRows } from "./objects.js";
import { encodingOf, FileError, NotUnicode, textOf } from "./text.js";

const SAMPLE_CHARS = 1 << 17;
const COLUMNS_MAX = 500;
const TOTAL = /^\s*((grand )?totals?|sum|summe|gesamt):?\s*$/i;

/** The ids of all rows are kept, to find those that repeat. */
const ROWS_MAX = 5_000_000;

/**
 * @typedef {{line: number, values: Map<string, unknown>}} Row
 * @typedef {{encoding?: string, separator?: string, headerLine?: number}} Choices what the user has overruled
 * @typedef {{file: File, encoding: string, layout?: import("./csv.js").Layout}} Source without a layout, it is JSON
 * @typedef {{signal: AbortSignal, onProgress: (share: number) => void}} Watch
 * @typedef {{source: Source, rows: number, columns: ColumnProfile[], guessedEncoding: boolean, totalLine?: number}} Scan
 */

/**
 * @param {Source} source
 * @param {Watch} watch
 * @returns {AsyncGenerator<Row[]>}
 */
export async function* rowsOf({ file, encoding, layout }, { signal, onProgress }) {
  const texts = textOf(file, encoding, onProgress);
  for await (const rows of layout ? csvRows(texts, layout) : jsonRows(texts)) {
    signal.throwIfAborted();
    yield rows;
  }
}

/**
 * Reads the whole file, so that the type of a column holds for its last value too.
 * @param {File} file
 * @param {Choices} choices
 * @param {Watch} watch
 * @returns {Promise<Scan>}
 */
export async function scan(file, choices, watch) {
  const detected = await encodingOf(file);
  try {
    return await profile(await sourceOf(file, choices.encoding ?? detected, choices), watch, false);
  } catch (error) {
    if (!(error instanceof NotUnicode) || choices.encoding) throw error;
    return profile(await sourceOf(file, "windows-1252", choices), watch, true);
  }
}

/**
 * @param {File} file
 * @param {string} encoding
 * @param {Choices} choices
 * @returns {Promise<Source>}
 */
async function sourceOf(file, encoding, choices) {
  let sample = "";
  for await (const text of textOf(file, encoding)) {
    sample += text;
    if (sample.length >= SAMPLE_CHARS) break;
  }
  if (/^\s*(\[\s*)?\{/.test(sample) || /\.(nd)?jsonl?(\.gz)?$/i.test(file.name)) return { file, encoding };
  const layout = layoutOf(sample, choices.separator);
  return { file, encoding, layout: { ...layout, headerLine: choices.headerLine ?? layout.headerLine } };
}

/**
 * @param {Source} source
 * @param {Watch} watch
 * @param {boolean} guessedEncoding
 */
async function profile(source, watch, guessedEncoding) {
  /** @type {Map<string, ColumnProfile>} */
  const columns = new Map();
  let rows = 0;
  /** @type {Row | undefined} */
  let last;
  for await (const some of rowsOf(source, watch)) {
    for (const row of some) {
      last = row;
      for (const [name, value] of row.values) {
        const column = columns.get(name) ?? new ColumnProfile(name, source.layout !== undefined);
        columns.set(name, column);
        column.add(value, row.line);
      }
      if (columns.size > COLUMNS_MAX) throw tooLarge(`more than ${COLUMNS_MAX} columns`);
      if (++rows > ROWS_MAX) throw tooLarge("more than 5 million records");
    }
  }
  if (!last) throw new FileError("The file has no records.");
  if (rows === 1) refuseWrapper(last);
  const used = [...columns.values()].filter((column) => column.values > 0);
  if (used.length === 0) throw new FileError("The records of the file have no values.");
  settleDecimalMarks(used, source.layout?.separator);
  const totalLine = source.layout && TOTAL.test(String([...last.values.values()].find(Boolean))) ? last.line : undefined;
  return { source, rows, columns: used, guessedEncoding, totalLine };
}

/** @param {string} what */
function tooLarge(what) {
  return new FileError(`The file has ${what}. Use the command vecraft import for it.`);
}

/**
 * An answer of a web service often wraps its records, and would become a single one.
 * @param {Row} row the only one
 */
function refuseWrapper(row) {
  for (const [name, value] of row.values) {
    if (Array.isArray(value) && value.length > 0 && value.every(isObject) && !row.values.has("id")) {
      throw new FileError(`The file is one object with a list of records in “${name}”. Save that list alone, for example with jq.`);
    }
  }
}
