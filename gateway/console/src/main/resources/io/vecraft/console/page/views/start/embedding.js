import { Field } from "../../components/controls.js";
import { Failed } from "../../components/states.js";
import { Text } from "../../components/text.js";
import { api, ApiError, change, collectionPath } from "../../lib/api.js";
import { cut } from "../../lib/format.js";
import { useLoad } from "../../lib/load.js";
import { html, useState } from "../../lib/ui.js";

/** How a new collection makes vectors of its texts: by the first model that the server allows, until another way is chosen. */
export function useEmbedding() {
  /** @type {import("../../lib/load.js").Load<string[]>} */
  const models = useLoad(async (signal) => (await api("GET", "v1/collections?summary=true&models=true", { signal })).models, []);
  const [chosen, choose] = useState(/** @type {{provider?: string, model?: string}} */ ({}));
  const { model = models.value?.[0], provider = model ? "onnx" : "" } = chosen;
  const embedding = provider ? { provider, ...(provider === "onnx" ? { model, passages: true } : {}) } : undefined;
  return { models, embedding, choose };
}

/**
 * Creates a collection. Passages are only a default, which a cluster refuses until all its processes are upgraded.
 * @param {string} name
 * @param {any} body
 */
export async function createCollection(name, body) {
  try {
    return await change("PUT", collectionPath(name), { body });
  } catch (error) {
    const { passages, ...embedding } = body.embedding ?? {};
    if (!passages || !(error instanceof ApiError) || ![400, 409].includes(error.status)) throw error;
    return change("PUT", collectionPath(name), { body: { ...body, embedding } });
  }
}

/** @param {{state: ReturnType<typeof useEmbedding>, of: string}} props `of` is the field */
export function EmbeddingChoice({ state: { models, embedding, choose }, of }) {
  const allowed = models.value ?? [];
  const hint = html`${embedding ? html`Vectors are made of the field “<${Text} value=${of} max=${40} />”.` : "The map and “More like this” need vectors."}
    ${models.value?.length === 0 && html` The server allows no model: start it with <code class="nowrap">--model</code>.`}`;
  return html`<${Field} label="Search by" hint=${hint}>
      <select disabled=${models.loading} value=${embedding?.provider ?? ""} onChange=${(/** @type {any} */ event) => choose({ provider: event.target.value })}>
        <option value="">Words</option>
        <option value="onnx" disabled=${allowed.length === 0}>Words and a model</option>
        <option value="hashing">Words and their spelling</option>
      </select>
    <//>
    ${embedding?.model &&
    html`<${Field} label="Model">
      <select value=${embedding.model} onChange=${(/** @type {any} */ event) => choose({ model: event.target.value })}>
        ${allowed.map((name) => html`<option value=${name}>${cut(name, 120)}</option>`)}
      </select>
    <//>`}
    ${models.error && html`<${Failed} error=${models.error} retry=${models.reload} />`}`;
}
