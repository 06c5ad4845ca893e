import { Field } from "../../components/controls.js";
import { Text } from "../../components/text.js";
import { html } from "../../lib/ui.js";

/** @typedef {{provider: string, model: string}} Choice */

/** @type {Choice} */
export const NO_EMBEDDING = { provider: "", model: "" };

/** @param {Choice} choice */
export function embeddingOf({ provider, model }) {
  if (!provider) return undefined;
  return provider === "onnx" ? { provider, model: model.trim() } : { provider };
}

/**
 * Whether and how a new collection makes vectors of its texts.
 * @param {{value: Choice, collections: import("../../lib/types.js").Summary[], of: string, onChange: (value: Choice) => void}} props `of` is the field
 */
export function EmbeddingChoice({ value, collections, of, onChange }) {
  const known = collections.find(({ embedding }) => embedding?.provider === "onnx")?.embedding?.model;
  const hint = value.provider ? html`Vectors are made of the field “<${Text} value=${of} max=${40} />”.` : "The map and “More like this” need vectors.";
  return html`<${Field} label="Search by" hint=${hint}>
      <select value=${value.provider} onChange=${(/** @type {any} */ event) => onChange({ provider: event.target.value, model: value.model || (known ?? "") })}>
        <option value="">Words</option>
        <option value="onnx">Words and a model</option>
        <option value="hashing">Words and their spelling</option>
      </select>
    <//>
    ${value.provider === "onnx" &&
    html`<${Field} label="Model" hint=${html`One that the server allows with <code class="nowrap">--model</code>.`}>
      <input required placeholder="Xenova/all-MiniLM-L6-v2" value=${value.model} onInput=${(/** @type {any} */ event) => onChange({ ...value, model: event.target.value })} />
    <//>`}`;
}
