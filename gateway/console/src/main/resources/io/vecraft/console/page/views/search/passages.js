// The best passages of a hit, and their places in its document.
import { Dialog } from "../../components/dialog.js";
import { textIn } from "../../components/record.js";
import { Marked, Text } from "../../components/text.js";
import { count } from "../../lib/format.js";
import { html, useEffect, useMemo, useRef, useState } from "../../lib/ui.js";

/**
 * @typedef {import("../../lib/types.js").Hit} Hit
 * @typedef {import("../../lib/types.js").HitPassage} HitPassage
 */

/** Code points that are shown on each side of the chosen passage, and that one click adds. */
const CONTEXT = 20_000;

/** @param {Hit} hit a short text is its own passage, and is shown as in any collection */
export function hasPassages({ passages = [], metadata }) {
  return passages.length > 0 && typeof metadata?.text === "string" && passages[0].text.trim() !== metadata.text.trim();
}

/** @param {HitPassage} passage */
function placeOf({ page, line, heading }) {
  return heading ?? (page ? `Page ${count(page)}` : `Line ${count(line)}`);
}

/** @param {{scope: import("../../components/scope.js").Scope, hit: Hit}} props */
export function Passages({ scope, hit }) {
  const { passages = [] } = hit;
  const [chosen, choose] = useState(/** @type {HitPassage | null} */ (null));
  const title = textIn(hit, scope.layout.title) || hit.id;
  return html`<p class="excerpt whole text" dir="auto"><${Marked} ...${passages[0]} /></p>
    <p class="row small">
      <span class="muted">In the document:</span>
      ${passages.map((passage) => html`<button type="button" class="link" onClick=${() => choose(passage)}>${placeOf(passage)}</button>`)}
    </p>
    ${chosen && passages.includes(chosen) &&
    html`<${Dialog} side title=${html`<${Text} value=${title} max=${140} />`} onClose=${() => choose(null)}>
      <${InDocument} text=${hit.metadata?.text} passages=${passages} chosen=${chosen} />
    <//>`}`;
}

/** @param {{text: string, passages: HitPassage[], chosen: HitPassage}} props */
function InDocument({ text, passages, chosen }) {
  const points = useMemo(() => [...text], [text]);
  const [from, setFrom] = useState(Math.max(0, chosen.start - CONTEXT));
  const [to, setTo] = useState(chosen.end + CONTEXT);
  const target = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    target.current?.focus({ preventScroll: true });
    target.current?.scrollIntoView({ block: "center" });
  }, []);
  /** @type {(start: number, end: number) => string} */
  const between = (start, end) => points.slice(start, end).join("").replaceAll("\f", "\n\n").trim();
  const shown = passages.filter(({ start, end }) => start >= from && end <= to).sort((a, b) => a.start - b.start);
  return html`${from > 0 &&
    html`<p><button type="button" class="link small" onClick=${() => setFrom(Math.max(0, from - CONTEXT))}>Show earlier text</button></p>`}
    <div class="long-text" dir="auto">
      ${shown.map(
        (passage, i) => html`${between(shown[i - 1]?.end ?? from, passage.start)}
          <div key=${passage.start} class="passage" role="group" tabindex="0" aria-label=${placeOf(passage)} ref=${passage === chosen ? target : undefined}>
            <p class="muted small">${placeOf(passage)}</p>
            <${Marked} ...${passage} />
          </div>`,
      )}
      ${between(shown.at(-1)?.end ?? from, to)}
    </div>
    ${to < points.length && html`<p><button type="button" class="link small" onClick=${() => setTo(to + CONTEXT)}>Show later text</button></p>`}`;
}
