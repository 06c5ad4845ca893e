import { Field, Segmented, toast } from "../../components/controls.js";
import { FormDialog } from "../../components/dialog.js";
import { entered } from "../../lib/action.js";
import { refreshCollections } from "../../lib/collections.js";
import { html, useState } from "../../lib/ui.js";
import { createCollection, EmbeddingChoice, useEmbedding } from "./embedding.js";

const CONTENTS = [
  ["texts", "Texts"],
  ["vectors", "My own vectors"],
];

/** @param {{collections: any[], onClose: () => void}} props */
export function CreateDialog({ collections, onClose }) {
  const [content, setContent] = useState("texts");
  const meaning = useEmbedding();
  /** @param {FormData} form */
  const create = async (form) => {
    const name = entered(form, "name");
    // The API would accept a repetition, and a browser drops such segments from a path.
    if (collections.some((collection) => collection.name === name)) throw new Error("A collection of this name exists.");
    if (/^\.*$/.test(name)) throw new Error("A name is not empty, and has no point.");
    const body =
      content === "texts"
        ? { text_fields: { text: {} }, embedding: meaning.embedding }
        : { dimension: Number(form.get("dimension")), metric: form.get("metric") };
    await createCollection(name, { ...body, tenancy: form.has("tenancy") || undefined });
    await refreshCollections();
    toast("Collection created");
  };
  return html`<${FormDialog} title="New collection" action="Create" disabled=${meaning.models.loading} onSubmit=${create} onClose=${onClose}>
    <${Field} label="Name"><input name="name" required autofocus autocomplete="off" /><//>
    <${Segmented} label="What its records have" options=${CONTENTS} value=${content} onChange=${setContent} />
    ${content === "texts"
      ? html`<${EmbeddingChoice} state=${meaning} of="text" />`
      : html`<div class="form-grid">
          <${Field} label="Dimension"><input name="dimension" type="number" min="1" required placeholder="384" /><//>
          <${Field} label="Metric">
            <select name="metric">
              <option value="cosine">Cosine</option>
              <option value="dot">Dot product</option>
              <option value="l2">Euclidean distance</option>
            </select>
          <//>
        </div>`}
    <label class="row"><input type="checkbox" name="tenancy" />Keep the records of tenants apart</label>
  <//>`;
}
