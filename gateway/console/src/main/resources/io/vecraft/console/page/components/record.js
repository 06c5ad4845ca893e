// A record in a form that people read.
import { keysOf, labelOf, leavesOf, pathOf, valueAt } from "../lib/fields.js";
import { isObject, textOf } from "../lib/json.js";
import { hrefWith } from "../lib/router.js";
import { html } from "../lib/ui.js";
import { Marked, Text } from "./text.js";

/**
 * @typedef {import("../lib/types.js").Hit} Hit
 * @typedef {import("../lib/types.js").Passage} Passage
 * @typedef {import("./scope.js").Scope} Scope
 */

const FACTS_MAX = 6;
const PASSAGE_MAX = 1000;

/** So many characters beside a passage are shown, because an ellipsis would save nothing. */
const GAP_MAX = 12;

/**
 * A list of plain values without brackets and quotes, and any other value as it is.
 * @param {unknown} value
 */
export function brief(value) {
  const plain = Array.isArray(value) && value.length > 0 && !value.some((each) => isObject(each) || Array.isArray(each));
  return plain ? value.slice(0, 100).map(textOf).join(", ") : textOf(value);
}

/**
 * @param {{metadata?: unknown}} record
 * @param {import("../lib/fields.js").Field | undefined} field
 */
export function textIn(record, field) {
  return field ? brief(valueAt(record.metadata, field.keys) ?? "").trim() : "";
}

/**
 * One line that names a record: its title, the beginning of its text, or nothing.
 * @param {Scope} scope
 * @param {{metadata?: unknown}} record
 */
export function headingOf({ layout }, record) {
  return textIn(record, layout.title) || textIn(record, layout.body);
}

/**
 * @param {Hit} hit
 * @param {string | undefined} path
 */
function passagesIn({ highlights = {} }, path) {
  const passages = path !== undefined && Object.hasOwn(highlights, path) ? highlights[path] : [];
  return passages.filter((passage) => passage.text.length <= PASSAGE_MAX);
}

/** @param {{scope: Scope, record: Hit}} props a link that opens the record, with its heading and its id */
export function RecordLink({ scope, record }) {
  const heading = headingOf(scope, record);
  return html`<a class="record-link" href=${hrefWith({ id: record.id })}>
    ${heading && html`<span class="clip" dir="auto"><${Text} value=${heading} max=${160} /></span>`}
    <span class="clip mono ${heading ? "muted id" : ""}"><${Text} value=${record.id} max=${80} /></span>
  </a>`;
}

/** @param {{scope: Scope, hit: Hit}} props */
export function Heading({ scope, hit }) {
  const title = textIn(hit, scope.layout.title);
  const passage = passagesIn(hit, scope.layout.title?.path).find(({ text }) => text.trim() === title);
  return html`<h3 class="hit-title">
    <a href=${hrefWith({ id: hit.id })} class=${title ? "" : "mono"}>
      ${passage ? html`<bdi class="text"><${Marked} ...${passage} /></bdi>` : html`<${Text} value=${title || hit.id} />`}
    </a>
  </h3>`;
}

/** @param {{scope: Scope, hit: Hit}} props the passages with the words, or else the beginning of the text */
export function Excerpt({ scope, hit }) {
  const { title, body } = scope.layout;
  const path = [body?.path, ...Object.keys(hit.highlights ?? {})].find(
    (each) => each !== title?.path && passagesIn(hit, each).length > 0,
  );
  const passages = passagesIn(hit, path).toSorted((a, b) => (a.element ?? 0) - (b.element ?? 0) || a.start - b.start);
  const text = textIn(hit, body);
  if (path === undefined) return text && html`<p class="excerpt text" dir="auto"><${Text} value=${text} max=${360} /></p>`;
  const texts = [valueAt(hit.metadata, keysOf(path))].flat();
  /** @param {Passage} passage */
  const endOf = (passage) => passage.start + [...passage.text].length;
  return html`<p class="excerpt text" dir="auto">
    ${passages.map((passage, i) => {
      const whole = textOf(texts[passage.element ?? 0]);
      const [previous, next] = [passages[i - 1], passages[i + 1]].map((other) => (other?.element === passage.element ? other : undefined));
      const before = previous ? "" : `${i > 0 ? " · " : ""}${gapIn(whole, 0, passage.start)}`;
      return html`${before}<${Marked} ...${passage} />${gapIn(whole, endOf(passage), next?.start)}`;
    })}
  </p>`;
}

/**
 * A short part of a text, or an ellipsis for a longer one. The offsets count code points.
 * @param {string} text
 * @param {number} from
 * @param {number} [to]
 */
function gapIn(text, from, to = Infinity) {
  const end = Math.min(to, from + GAP_MAX + 1);
  const gap = [...text.slice(0, 2 * end)].slice(from, end);
  return gap.length > GAP_MAX ? " … " : gap.join("");
}

/** @param {{scope: Scope, hit: Hit}} props the id, and the first fields that are neither heading nor text */
export function Facts({ scope, hit }) {
  const { title, body } = scope.layout;
  const others = leavesOf(hit.metadata ?? {}).filter(
    ([keys, value]) => value !== null && value !== "" && ![title?.path, body?.path].includes(pathOf(keys)),
  );
  /** @type {[string, string][]} */
  const facts = others.slice(0, FACTS_MAX).map(([keys, value]) => [labelOf(keys), brief(value)]);
  if (textIn(hit, title)) facts.unshift(["id", hit.id]);
  return html`<p class="hit-facts small">
    ${facts.map(
      ([label, value]) =>
        html`<span class="clip"><span class="muted"><${Text} value=${label} max=${32} /></span> <${Text} value=${value} max=${48} /></span>`,
    )}
    ${others.length > FACTS_MAX && html`<span class="muted">+${others.length - FACTS_MAX} more</span>`}
  </p>`;
}
