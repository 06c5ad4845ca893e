import { Text } from "../../components/text.js";
import { isCountable, keysOf, labelOf } from "../../lib/fields.js";
import { withValue } from "../../lib/filter-text.js";
import { count, cut, percent } from "../../lib/format.js";
import { stringify } from "../../lib/json.js";
import { update } from "../../lib/router.js";
import { html } from "../../lib/ui.js";

/**
 * The filter is that of the address, so that a click during a search keeps what the click before it has added.
 * @param {{scope: import("../../components/scope.js").Scope, result: import("./request.js").Result, filter: string}} props
 */
export function Facets({ scope, result, filter }) {
  const facets = Object.entries(result.facets).filter(([, facet]) => facet.values.length > 0);
  const others = scope.fields.filter((field) => isCountable(field, scope.collection) && !Object.hasOwn(result.facets, field.path));
  if (facets.length === 0) return null;
  const ofCandidates = facets[0][1].scope === "candidates";
  return html`<aside class="facets" aria-label="Facets">
    ${facets.map(([path, facet]) => html`<${Facet} key=${path} path=${path} facet=${facet} filter=${filter} />`)}
    <div class="stack tight facets-foot">
      ${others.length > 0 &&
      html`<select class="small" aria-label="Count another field" value=""
        onChange=${(/** @type {{currentTarget: HTMLSelectElement}} */ event) => update({ facet: event.currentTarget.value })}>
        <option value="">Count another field</option>
        ${others.map((field) => html`<option key=${field.path} value=${field.path}>${cut(field.label, 40)}</option>`)}
      </select>`}
      <p class="muted small">${ofCandidates ? "Counted among the best candidates." : "Counted among all records that match."}</p>
    </div>
  </aside>`;
}

/** @param {{path: string, facet: import("../../lib/types.js").Facet, filter: string}} props */
function Facet({ path, facet, filter }) {
  const label = labelOf(keysOf(path));
  return html`<div role="group" aria-label=${cut(label, 60)}>
    <h2 class="clip"><${Text} value=${label} max=${60} /></h2>
    ${facet.values.map(({ value, count: records }) => {
      const { active, toggled } = withValue(filter, path, value);
      return html`<button type="button" key=${stringify(value)} class="facet-value" aria-pressed=${active}
        style=${{ "--share": percent(records / facet.values[0].count) }} onClick=${() => update({ filter: toggled, page: null })}>
        <span class="clip"><${Text} value=${value === "" ? '""' : value} max=${80} /></span>${" "}
        <span class="num muted">${facet.exact ? "" : "≥ "}${count(records)}</span>
      </button>`;
    })}
  </div>`;
}
