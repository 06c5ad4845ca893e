// JSON that gives back every number as it came.

const { rawJSON } = /** @type {{rawJSON?: (text: string) => unknown}} */ (/** @type {unknown} */ (JSON));

/** Whether the browser gives access to the source text of numbers. */
export const keepsNumbers = rawJSON !== undefined;

/** A number that a double would write differently, such as 9007199254740993 or 1.0. */
export class ExactNumber {
  /** @param {string} text */
  constructor(text) {
    this.text = text;
  }

  valueOf() {
    return Number(this.text);
  }

  toString() {
    return this.text;
  }

  toJSON() {
    return rawJSON?.(this.text);
  }
}

/**
 * @param {string} text
 * @returns {any}
 */
export function parse(text) {
  /** @type {(key: string, value: unknown, context?: {source: string}) => unknown} */
  const revive = (_, value, context) =>
    typeof value === "number" && context && String(value) !== context.source ? new ExactNumber(context.source) : value;
  return JSON.parse(text, revive);
}

/**
 * Parses an answer of the API. Users' values and large integers stay exact; scores and vectors are plain numbers.
 * @param {string} text
 * @returns {any}
 */
export function parseAnswer(text) {
  /** @type {(value: any) => any} */
  const plain = (value) => {
    if (value instanceof ExactNumber) return /^-?\d+$/.test(value.text) ? value : value.valueOf();
    if (value === null || typeof value !== "object") return value;
    for (const key of Object.keys(value)) {
      if (key !== "metadata" && key !== "value") value[key] = plain(value[key]);
    }
    return value;
  };
  return plain(parse(text));
}

/**
 * @param {unknown} value
 * @param {number} [indent]
 */
export function stringify(value, indent) {
  return JSON.stringify(value, null, indent);
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
export function isObject(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof ExactNumber);
}

/** @param {unknown} value */
export function isNumber(value) {
  return typeof value === "number" || value instanceof ExactNumber;
}

/**
 * A text as it is, and any other value as JSON.
 * @param {unknown} value
 */
export function textOf(value) {
  return typeof value === "string" ? value : (stringify(value) ?? "");
}
