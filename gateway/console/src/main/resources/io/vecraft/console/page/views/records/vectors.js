// The vectors of a record. They are large, so they are read only when they are unfolded.
import { CopyButton } from "../../components/controls.js";
import { Loaded } from "../../components/states.js";
import { Text } from "../../components/text.js";
import { valueAt } from "../../lib/fields.js";
import { plural, score } from "../../lib/format.js";
import { useLoad } from "../../lib/load.js";
import { vectorsOf } from "../../lib/query.js";
import { html, useState } from "../../lib/ui.js";

/**
 * @typedef {import("../../lib/types.js").Vector} Vector
 * @typedef {{scope: import("../../components/scope.js").Scope, id: string, asOf: string}} Props
 */

const BARS_MAX = 384;
const NUMBERS_SHOWN = 6;

/**
 * @param {import("../../lib/types.js").Hit} record
 * @param {string} name
 * @returns {Vector | undefined}
 */
export function vectorIn(record, name) {
  if (name) return /** @type {Vector | undefined} */ (valueAt(record.vectors, [name]));
  return record.vector?.length ? record.vector : undefined;
}

/** @param {Props} props */
export function Vectors(props) {
  const [open, setOpen] = useState(false);
  return html`<details class="vectors" onToggle=${(/** @type {{currentTarget: HTMLDetailsElement}} */ event) => setOpen(event.currentTarget.open)}>
    <summary>Vectors</summary>
    ${open && html`<${Unfolded} ...${props} />`}
  </details>`;
}

/** @param {Props} props */
function Unfolded({ scope, id, asOf }) {
  const state = useLoad((signal) => scope.read("vectors/get", { id, include: ["vector"], as_of: asOf }, signal, JSON.parse), [asOf]);
  return html`<${Loaded} state=${state}>
    ${(/** @type {import("../../lib/types.js").Hit} */ record) =>
      vectorsOf(scope.collection).map(({ name, kind }) => html`<${OneVector} name=${name} kind=${kind} vector=${vectorIn(record, name)} />`)}
  <//>`;
}

/** @param {Vector} vector */
function describe(vector) {
  if (!Array.isArray(vector)) {
    const numbers = vector.indices.slice(0, NUMBERS_SHOWN).map((index, i) => `${index}: ${score(vector.values[i])}`);
    return { size: plural(vector.indices.length, "index", "indices"), values: vector.values, numbers };
  }
  const [first] = vector;
  const values = Array.isArray(first) ? first : /** @type {number[]} */ (vector);
  const size = Array.isArray(first) ? `${plural(vector.length, "row")} of ${first.length}, the first shown` : plural(vector.length, "dimension");
  return { size, values, numbers: values.slice(0, NUMBERS_SHOWN).map(score) };
}

/** @param {{name: string, kind: string, vector?: Vector}} props */
function OneVector({ name, kind, vector }) {
  const label = html`<strong><${Text} value=${name || "default"} max=${60} /></strong>`;
  if (!vector) return html`<p>${label} <span class="muted">${kind} · this record has none</span></p>`;
  const { size, values, numbers } = describe(vector);
  const bars = values.slice(0, BARS_MAX);
  const largest = Math.max(...bars.map(Math.abs)) || 1;
  const path = bars.map((value, i) => `M${i + 0.5} 0V${(-value / largest).toFixed(3)}`).join("");
  return html`<div class="stack tight">
    <div class="spread">
      <p>${label} <span class="muted">${kind} · ${size}</span></p>
      <${CopyButton} text=${JSON.stringify(vector)} />
    </div>
    ${bars.length > NUMBERS_SHOWN &&
    html`<svg class="vector-bars" viewBox="0 -1 ${Math.max(bars.length, 96)} 2" preserveAspectRatio="none" aria-hidden="true"><path d=${path} /></svg>`}
    <p class="mono muted small">${numbers.join(", ")}${values.length > NUMBERS_SHOWN && ", …"}</p>
  </div>`;
}
