// How numbers, dates and vectors are written. Each reader returns undefined for a text that it cannot read.
import { ExactNumber, isNumber } from "../../../lib/json.js";

/** What programs write for a missing value, in a column of any type. */
const NEVER_VALUES = new Set(["", "NaN", "<NA>", "NaT", "#N/A", "\\N"]);

/** These may be meant in a column of texts. */
const MARKERS = /^(nan|na|n\/a|null|none|nil|-|#[a-z/0]+[!?])$/i;

/** @param {string} cell without blanks around it */
export function isBlank(cell) {
  return NEVER_VALUES.has(cell);
}

/** @param {string} cell without blanks around it */
export function isMarker(cell) {
  return MARKERS.test(cell);
}

/**
 * @param {string} mark of decimals
 * @param {string} groups what may divide thousands
 * @returns {(text: string) => ExactNumber | undefined}
 */
function numbers(mark, groups) {
  const whole = `\\d*|[1-9]\\d{0,2}([${groups} \u00a0\u202f'’])\\d{3}(?:\\3\\d{3})*`;
  const form = new RegExp(`^([-+−]?)(${whole})(?:[${mark}](\\d+))?([eE][-+]?\\d{1,2})?$`);
  return (text) => {
    const [, sign, digits, , fraction, exponent = ""] = form.exec(text) ?? [];
    if (!digits && !fraction) return undefined;
    const plain = digits.replace(/\D/g, "").replace(/^0+/, "") || "0";
    return new ExactNumber(`${sign && sign !== "+" ? "-" : ""}${plain}${fraction ? `.${fraction}` : ""}${exponent}`);
  };
}

/**
 * Whether a text reads as a number but is more likely a code: 00123, +4930123456, 1E5, or 19 digits.
 * @param {string} text
 */
export function isCode(text) {
  return /^(-?0\d|\+\d+$|\d+[eE]\d+$|-?\d{19,}$)/.test(text);
}

const ISO = /^(\d{4})[-/](\d\d)[-/](\d\d)(?:([T ])(\d\d):(\d\d)(?::(\d\d)(\.\d{1,9})?)? ?(Z|UTC|[-+]\d\d(?::?\d\d)?)?)?$/;
const LOCAL = /^(\d\d?)([./-])(\d\d?)\2(\d{4})(?:,? (\d\d?)(:\d\d(?::\d\d)?)(?: ?([AP])M)?)?$/i;

/** @param {string} text */
function isoTime(text) {
  const [, year, month, day, gap, hour = "0", minute = "0", second, fraction = "", zone = ""] = ISO.exec(text) ?? [];
  const date = `${year}-${month}-${day}`;
  const exists = year && !Number.isNaN(Date.parse(date)) && new Date(date).getUTCDate() === Number(day);
  if (!exists || Number(hour) > 23 || Number(minute) > 59 || Number(second) > 59) return undefined;
  if (!gap) return date;
  const offset = zone.replace("UTC", "Z").replace(/^(.\d\d):?(\d\d)?$/, (_, hours, minutes = "00") => `${hours}:${minutes}`);
  return `${date}${gap}${hour}:${minute}${second ? `:${second}` : ""}${fraction}${offset}`;
}

/**
 * @param {boolean} dayFirst
 * @returns {(text: string) => string | undefined}
 */
function localTimes(dayFirst) {
  const two = (/** @type {string | number} */ digits) => String(digits).padStart(2, "0");
  return (text) => {
    const [, first, divider, second, year, hour, rest, half] = LOCAL.exec(text) ?? [];
    // No country writes the month first with points.
    if (!year || (divider === "." && !dayFirst)) return undefined;
    const [day, month] = dayFirst ? [first, second] : [second, first];
    const hours = half ? (Number(hour) % 12) + (half.toUpperCase() === "P" ? 12 : 0) : hour;
    return isoTime(`${year}-${two(month)}-${two(day)}${hour ? `T${two(hours)}${rest}` : ""}`);
  };
}

/**
 * A list of numbers, or its text as JSON, Python or NumPy write it.
 * @param {unknown} value
 * @returns {number[] | undefined}
 */
export function vectorOf(value) {
  if (Array.isArray(value)) return value.length > 0 && value.every(isNumber) ? value.map(Number) : undefined;
  const list = typeof value === "string" && /^[[({]([-+\d.,\seE]+)[\])}]$/.exec(value)?.[1].trim();
  if (!list) return undefined;
  const vector = list.split(list.includes(",") ? "," : /\s+/).map((part) => (part.trim() ? Number(part) : Number.NaN));
  return vector.every(Number.isFinite) ? vector : undefined;
}

/** @type {Record<string, {kind: string, example: string, read: (text: string) => unknown}>} */
export const NOTATIONS = {
  bool: { kind: "bool", example: "true", read: (text) => (/^(true|false)$/i.test(text) ? text.length === 4 : undefined) },
  point: { kind: "number", example: "1,234.5", read: numbers(".", ",") },
  comma: { kind: "number", example: "1.234,5", read: numbers(",", ".") },
  iso: { kind: "datetime", example: "2026-12-31", read: isoTime },
  dayFirst: { kind: "datetime", example: "31/12/2026", read: localTimes(true) },
  monthFirst: { kind: "datetime", example: "12/31/2026", read: localTimes(false) },
};
