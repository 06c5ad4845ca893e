// The difference between two states of a record's metadata.
import { brief } from "../../components/record.js";
import { Text } from "../../components/text.js";
import { labelOf, leavesOf, pathOf } from "../../lib/fields.js";
import { count, cut } from "../../lib/format.js";
import { stringify } from "../../lib/json.js";
import { html } from "../../lib/ui.js";

/** @typedef {import("../../lib/types.js").Metadata} Metadata */

const CHANGES_SHOWN = 30;
const CONTEXT = 60;
const CHANGED_MAX = 400;

/**
 * @param {Metadata} before
 * @param {Metadata} after
 */
export function changesOf(before, after) {
  const [old, now] = [before, after].map((metadata) => new Map(leavesOf(metadata).map((leaf) => [pathOf(leaf[0]), leaf])));
  return [...new Map([...now, ...old])]
    .map(([path, [keys]]) => ({ label: labelOf(keys), before: old.get(path)?.[1], after: now.get(path)?.[1] }))
    .filter((change) => stringify(change.before) !== stringify(change.after));
}

/**
 * The lengths of the whole words with which two texts begin and end alike.
 * @param {string} a
 * @param {string} b
 */
function commonEnds(a, b) {
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  while (head < shorter && a[head] === b[head]) head++;
  let tail = 0;
  while (tail < shorter - head && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail++;
  // Text without blanks is cut within a word, but not within a character.
  const blankBefore = a.lastIndexOf(" ", head - 1) + 1;
  if (head > 0 && head - blankBefore < CONTEXT) head = blankBefore;
  else if (/[\ud800-\udbff]/.test(a[head - 1] ?? "")) head--;
  const blankAfter = a.indexOf(" ", a.length - tail);
  const inWord = (blankAfter < 0 ? a.length : blankAfter) - (a.length - tail);
  if (inWord < CONTEXT) tail -= inWord;
  else if (/[\udc00-\udfff]/.test(a[a.length - tail] ?? "")) tail--;
  return { head, tail };
}

/** @param {{before: unknown, after: unknown}} props */
function Change({ before, after }) {
  const texts = typeof before === "string" && typeof after === "string";
  // JSON shows the difference between 7 and "7", and between a text and a list of it.
  const asJson = !texts && before !== undefined && after !== undefined;
  const [a, b] = [before, after].map((value) => (value === undefined ? "" : asJson || value === "" ? stringify(value) : brief(value)));
  const { head, tail } = texts ? commonEnds(a, b) : { head: 0, tail: 0 };
  const [removed, added] = [a, b].map((text) => cut(text.slice(head, text.length - tail), CHANGED_MAX));
  const lead = a.slice(Math.max(0, head - CONTEXT), head).replace(/^[\udc00-\udfff]/, "");
  return html`<div class="long-text" dir="auto">
    ${head > CONTEXT && "…"}${lead}
    ${removed && html`<del><span class="sr-only">removed: </span><bdi>${removed}</bdi></del>`}${removed && added && " "}
    ${added && html`<ins><span class="sr-only">added: </span><bdi>${added}</bdi></ins>`}
    ${cut(a.slice(a.length - tail), CONTEXT)}
  </div>`;
}

/** @param {{before?: Metadata, after?: Metadata}} props */
export function Difference({ before = {}, after = {} }) {
  const changes = changesOf(before, after);
  if (changes.length === 0) return html`<p class="muted small">The metadata is the same. Vectors are not compared.</p>`;
  return html`<dl class="facts difference small">
      ${changes.slice(0, CHANGES_SHOWN).map(
        (change) => html`<dt><${Text} value=${change.label} max=${60} /></dt>
          <dd><${Change} ...${change} /></dd>`,
      )}
    </dl>
    ${changes.length > CHANGES_SHOWN && html`<p class="muted small">${count(changes.length - CHANGES_SHOWN)} more fields differ.</p>`}`;
}
