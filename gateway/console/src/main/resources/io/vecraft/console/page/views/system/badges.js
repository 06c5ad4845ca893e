import { Text } from "../../components/text.js";
import { html } from "../../lib/ui.js";

const SHOWN = 6;

/** @param {{names: string[]}} props grants, groups or members */
export function Badges({ names }) {
  if (names.length === 0) return html`<span class="muted">–</span>`;
  return html`<div class="badges">
    ${names.slice(0, SHOWN).map((name) => html`<span class="badge"><${Text} value=${name} max=${40} /></span>`)}
    ${names.length > SHOWN && html`<span class="muted" title=${names.slice(SHOWN).join(", ")}>and ${names.length - SHOWN} more</span>`}
  </div>`;
}
