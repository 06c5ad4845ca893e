// Gives each record of a map a colour by the value of a field.
import { isNumber, stringify, textOf } from "../../lib/json.js";

/**
 * @typedef {{label: string, colour: string, records: number}} Group a colour is the name of a CSS variable
 * @typedef {{groups: Group[], groupOf: number[]}} Colouring
 */

const CATEGORIES = 9;
const SHADES = 5;

/** @param {number} value */
function bound(value) {
  if (Math.abs(value) > Number.MAX_SAFE_INTEGER) return value.toExponential(3);
  return String(Number.isInteger(value) ? value : Number(value.toPrecision(4)));
}

/**
 * Numbers with many values get shades, for ranges of equally many records. Other values get hues, the most frequent first.
 * @param {unknown[]} values undefined where a record has none
 * @returns {Colouring}
 */
export function colouringOf(values) {
  const present = values.filter((value) => value !== undefined);
  /** @type {Map<string, {value: unknown, records: number}>} */
  const counts = new Map();
  for (const value of present) counts.set(stringify(value), { value, records: (counts.get(stringify(value))?.records ?? 0) + 1 });

  /** @type {{label: string, colour: string, has: (value: unknown) => boolean}[]} */
  let classes;
  if (counts.size > CATEGORIES && present.every(isNumber)) {
    const sorted = present.map(Number).sort((a, b) => a - b);
    const ends = [...new Set(Array.from({ length: SHADES }, (_, i) => sorted[Math.ceil(((i + 1) * sorted.length) / SHADES) - 1]))];
    classes = ends.map((end, i) => {
      const start = sorted.find((value) => i === 0 || value > ends[i - 1]) ?? end;
      return {
        label: start === end ? bound(end) : `${bound(start)} to ${bound(end)}`,
        colour: `--shade-${i}`,
        has: (value) => Number(value) <= end,
      };
    });
  } else {
    const frequent = [...counts].sort(([a, x], [b, y]) => y.records - x.records || a.localeCompare(b)).slice(0, CATEGORIES);
    classes = frequent.map(([key, { value }], i) => ({
      label: textOf(value) || '""',
      colour: `--hue-${i}`,
      has: (other) => stringify(other) === key,
    }));
  }
  classes.push({ label: "other values", colour: "--hue-other", has: () => true });
  const groups = [...classes, { label: "no value", colour: "--hue-none" }].map(({ label, colour }) => ({ label, colour, records: 0 }));
  const groupOf = values.map((value) => (value === undefined ? classes.length : classes.findIndex(({ has }) => has(value))));
  for (const group of groupOf) groups[group].records++;
  return { groups, groupOf };
}
