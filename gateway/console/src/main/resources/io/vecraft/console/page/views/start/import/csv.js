import { plural } from "../../../lib/format.js";
import Papa from "../../../vendor/papaparse.js";
import { FileError, lineEnds, RECORD_CHARS_MAX } from "./text.js";

const SEPARATORS = [",", ";", "\t", "|"];
const SAMPLE_ROWS = 100;

/**
 * @typedef {{line: number, cells: string[], end: number, broken: boolean}} Line `end` is the offset after it
 *
 * @typedef {object} Layout
 * @property {string} separator with a blank after it, if the header has one after each
 * @property {number} headerLine 0 if no line names the columns
 */

/**
 * @param {string} text
 * @param {string} separator
 * @param {number} line the number of the text's first line
 * @returns {Line[]}
 */
function split(text, separator, line, preview = 0) {
  /** @type {Line[]} */
  const lines = [];
  let start = 0;
  Papa.parse(text, {
    delimiter: separator,
    newline: "\n",
    preview,
    fastMode: false,
    step({ data, errors, meta }) {
      const raw = text.slice(start, meta.cursor);
      // A line may lack the blanks. They matter only before a quotation mark, which the parser would take for text.
      const again = separator.length > 1 && raw.includes(separator[0]) && !raw.includes(`${separator}"`);
      const cells = again ? split(raw, separator[0], line)[0].cells.map((cell) => cell.trim()) : data;
      lines.push({ line, cells, end: meta.cursor, broken: errors.length > 0 });
      line += lineEnds(raw);
      start = meta.cursor;
    },
  });
  return lines;
}

/** @param {Line} line */
function filled({ cells }) {
  return cells.filter((cell) => cell.trim()).length;
}

/**
 * The first line that is about as full as the fullest: titles and notes above a table are emptier.
 * @param {Line[]} lines
 */
function headerOf(lines) {
  // pandas leaves the name of its index empty.
  const names = (/** @type {Line} */ line) => filled(line) + (line.cells[0].trim() ? 0 : 1);
  const sorted = lines.map(filled).sort((a, b) => a - b);
  const usual = sorted[Math.floor(sorted.length * 0.75)];
  return lines.find((line) => names(line) > 0.7 * usual) ?? lines[0];
}

/**
 * Finds the separator that divides most lines like the header.
 * @param {string} sample the beginning of the text
 * @param {string} [chosen] a separator that the user has chosen
 * @returns {Layout}
 */
export function layoutOf(sample, chosen) {
  const hint = /^"?sep=(.)"?\s*$/im.exec(sample.split("\n", 1)[0])?.[1];
  const given = chosen ?? hint;
  let best = { separator: given ?? ",", headerLine: 1, score: -1 };
  for (const separator of (given ? [given] : SEPARATORS).flatMap((mark) => [`${mark} `, mark])) {
    const lines = split(sample, separator, 1, SAMPLE_ROWS).slice(hint ? 1 : 0).filter(filled);
    if (lines.length === 0) continue;
    const header = headerOf(lines);
    const width = header.cells.length;
    if (width === 1 && separator !== "," && !given) continue;
    const names = sample.split("\n", header.line).at(-1) ?? "";
    // With a blank, the separator wins where it fits as well, but only if the header has that blank everywhere.
    if (separator.length > 1 && (width === 1 || names.split(separator).length !== names.split(separator[0]).length)) continue;
    const below = lines.filter(({ line }) => line >= header.line);
    const even = below.filter(({ cells, broken }) => cells.length === width && !broken).length / lines.length;
    const score = (width > 1 ? even : even / 2) + Math.min(width, 100) / 1000;
    if (score > best.score) best = { separator, headerLine: header.line, score };
  }
  return { separator: best.separator, headerLine: best.headerLine };
}

/**
 * @param {AsyncIterable<string>} texts
 * @param {string} separator
 * @returns {AsyncGenerator<Line[]>}
 */
async function* linesOf(texts, separator) {
  let rest = "";
  let line = 1;
  for await (const text of texts) {
    rest += text;
    const lines = split(rest, separator, line);
    // The next text may continue the last line.
    line = lines.pop()?.line ?? line;
    rest = rest.slice(lines.at(-1)?.end ?? 0);
    yield lines;
    if (rest.length > RECORD_CHARS_MAX) throw brokenQuote(line);
  }
  yield split(rest, separator, line);
}

/** @param {number} line */
function brokenQuote(line) {
  return new FileError(
    `Line ${line} has a quotation mark that is not closed, or text after the closing one. Inside a value it is written twice ("").`,
  );
}

/** @param {string[]} cells */
function namesOf(cells) {
  const names = new Set();
  cells.forEach((cell, index) => {
    let name = cell.replace(/\s+/g, " ").trim() || `column ${index + 1}`;
    while (names.has(name)) name += ` ${index + 1}`;
    names.add(name);
  });
  return [...names];
}

/**
 * The rows below the header. Empty lines and repetitions of the header are no rows.
 * @param {AsyncIterable<string>} texts
 * @param {Layout} layout
 * @returns {AsyncGenerator<import("./source.js").Row[]>}
 */
export async function* csvRows(texts, { separator, headerLine }) {
  /** @type {string[] | undefined} */
  let names;
  let header = /** @type {string[]} */ ([]);
  for await (const lines of linesOf(texts, separator)) {
    const rows = [];
    for (const row of lines) {
      const { line, cells } = row;
      if (row.broken && line >= headerLine) throw brokenQuote(line);
      if (line < headerLine || !cells.some((cell) => cell.trim())) continue;
      if (!names) {
        header = headerLine ? cells : [];
        names = namesOf(headerLine ? cells : cells.map(() => ""));
      }
      const isHeader = cells.length === header.length && cells.every((cell, index) => cell === header[index]);
      if (isHeader && (cells === header || cells.length > 1)) continue;
      // A separator at the end of a line adds an empty cell, to the header too.
      const needed = header.length ? header.findLastIndex((cell) => cell.trim()) + 1 : names.length;
      if (cells.length < needed || cells.slice(names.length).some((cell) => cell.trim())) {
        throw new FileError(
          `Line ${line} has ${plural(cells.length, "value")}, but the table has ${plural(names.length, "column")}. ` +
            "Check the separator, and that values which contain it are in quotation marks.",
        );
      }
      rows.push({ line, values: new Map(names.map((name, index) => [name, cells[index] ?? ""])) });
    }
    yield rows;
  }
}
