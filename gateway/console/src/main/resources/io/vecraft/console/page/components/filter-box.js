import { categoriesOf, isCountable } from "../lib/fields.js";
import { contextAt, nameText, placeOfError, valueText } from "../lib/filter-text.js";
import { count, cut } from "../lib/format.js";
import { useLoad } from "../lib/load.js";
import { html, useId, useLayoutEffect, useMemo, useRef, useState } from "../lib/ui.js";
import { Icon } from "./icon.js";
import { Notice } from "./states.js";
import { Text } from "./text.js";

/** @typedef {{text: string, hint?: string}} Completion */

const COMPLETIONS_MAX = 12;
const VALUES_READ = 200;
const AROUND_ERROR = 60;

const COMPARISONS = { ">": "greater than", ">=": "at least", "<": "less than", "<=": "at most" };
const EQUALITY = { "=": "equal to", "!=": "other than", "IN (": "one of" };
const PRESENCE = { "IS NOT NULL": "has a value", "IS EMPTY": "has no value" };

/**
 * @param {ReturnType<typeof contextAt>} context
 * @param {import("../lib/fields.js").Field[]} fields
 * @param {import("../lib/types.js").Facet["values"]} values
 * @returns {Completion[]}
 */
function completionsOf({ expects, field, typed }, fields, values) {
  /** @param {Record<string, string>} hints */
  const listed = (hints) => Object.entries(hints).map(([text, hint]) => ({ text, hint }));
  const ordered = ["number", "integer", "float", "datetime"].includes(field?.type ?? "");
  const all = {
    field: () => fields.map(({ keys, type }) => ({ text: nameText(keys), hint: type })),
    operator: () => listed({ ...EQUALITY, ...(ordered ? COMPARISONS : { LIKE: "a pattern with %" }), ...PRESENCE }),
    value: () => values.map((entry) => ({ text: valueText(entry.value), hint: count(entry.count) })),
    connective: () => listed({ AND: "both hold", OR: "one holds" }),
    "": () => [],
  }[expects]();
  const wanted = typed.replace(/^['"]/, "").toLowerCase();
  return all.filter(({ text }) => text !== typed && text.toLowerCase().includes(wanted)).slice(0, COMPLETIONS_MAX);
}

/**
 * The values of a field, read once for each field.
 * @param {import("./scope.js").Scope} scope
 * @param {import("../lib/fields.js").Field | undefined} field
 * @returns {import("../lib/types.js").Facet["values"]}
 */
function useValues(scope, field) {
  const known = useMemo(() => new Map(), [scope]);
  const path = field && isCountable(field, scope.collection) ? field.path : undefined;
  useLoad(
    async (signal) => {
      if (path === undefined || known.has(path)) return;
      const { facets } = await scope.read("query", { k: 0, facets: { [path]: { limit: VALUES_READ } } }, signal);
      known.set(path, facets[path].values);
    },
    [path],
  );
  return known.get(path) ?? [];
}

/**
 * A filter with completion of fields, operators and values. Enter without a chosen completion submits its form.
 * @param {object} props
 * @param {import("./scope.js").Scope} props.scope
 * @param {string} props.value
 * @param {(value: string) => void} props.onInput
 * @param {() => void} props.onClear
 * @param {Error} [props.error] the server's refusal of this value
 */
export function FilterBox({ scope, value, onInput, onClear, error }) {
  const id = useId();
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  // Without a caret the list is closed.
  const [caret, setCaret] = useState(/** @type {number | null} */ (null));
  const [active, setActive] = useState(-1);
  const [inserted, setInserted] = useState(/** @type {{caret: number} | null} */ (null));
  const context = caret === null ? undefined : contextAt(value, caret, scope.fields);
  const values = useValues(scope, context?.expects === "value" ? context.field : undefined);
  const completions = context ? completionsOf(context, scope.fields, values) : [];

  useLayoutEffect(() => {
    if (inserted) input.current?.setSelectionRange(inserted.caret, inserted.caret);
  }, [inserted]);
  useLayoutEffect(() => {
    document.getElementById(`${id}-${active}`)?.scrollIntoView({ block: "nearest" });
  }, [active]);

  /** @param {number | null} at */
  const openAt = (at) => {
    setCaret(at);
    setActive(-1);
  };
  const open = () => openAt(input.current?.selectionStart ?? 0);
  /** @param {Completion} completion */
  const accept = ({ text }) => {
    if (!context) return;
    const before = value.slice(0, context.start).replace(/[^\s(]$/, "$& ");
    const head = before + text + (text.endsWith("(") || context.expects === "value" ? "" : " ");
    onInput(head + value.slice(context.end));
    setInserted({ caret: head.length });
    openAt(context.expects === "value" ? null : head.length);
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    if (event.isComposing) return;
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step) {
      event.preventDefault();
      if (completions.length === 0) open();
      else setActive(active < 0 && step < 0 ? completions.length - 1 : (active + step + completions.length) % completions.length);
    } else if (["Enter", "Tab"].includes(event.key) && completions[active]) {
      event.preventDefault();
      accept(completions[active]);
    } else if (["Enter", "Escape", "ArrowLeft", "ArrowRight", "Home", "End"].includes(event.key)) {
      openAt(null);
    }
  };

  return html`<div class="box filter">
    <${Icon} name="filter" />
    <input
      ref=${input}
      role="combobox"
      aria-label="Filter"
      aria-autocomplete="list"
      aria-expanded=${completions.length > 0}
      aria-controls=${id}
      aria-activedescendant=${completions[active] ? `${id}-${active}` : undefined}
      aria-invalid=${Boolean(error)}
      aria-describedby=${error ? `${id}-error` : undefined}
      placeholder=${exampleOf(scope.fields)}
      autocomplete="off"
      autocapitalize="off"
      spellcheck=${false}
      value=${value}
      onInput=${() => {
        onInput(input.current?.value ?? "");
        open();
      }}
      onClick=${open}
      onBlur=${() => openAt(null)}
      onKeyDown=${onKeyDown}
    />
    ${value &&
    html`<button type="button" class="quiet square" aria-label="Clear the filter" onClick=${onClear}><${Icon} name="close" /></button>`}
    <ul id=${id} class="plain popup completions" role="listbox" aria-label="Completions" hidden=${completions.length === 0}
      onMouseDown=${(/** @type {Event} */ event) => event.preventDefault()}>
      ${completions.map(
        (completion, i) =>
          html`<li id=${`${id}-${i}`} role="option" aria-selected=${i === active} onClick=${() => accept(completion)}>
            <span class="mono clip"><${Text} value=${completion.text} /></span>
            <span class="muted small">${completion.hint}</span>
          </li>`,
      )}
    </ul>
    ${error && html`<div id=${`${id}-error`} class="filter-error"><${FilterError} filter=${value} error=${error} /></div>`}
  </div>`;
}

/** @param {import("../lib/fields.js").Field[]} fields */
function exampleOf(fields) {
  const field = [...categoriesOf(fields), ...fields].find(({ longest, values, type }) => longest > 0 && longest <= 16 && values.length > 0 && type !== "object");
  return field ? cut(`Filter, such as ${nameText(field.keys)} = ${valueText(field.values[0])}`, 64) : "Filter";
}

/** @param {{filter: string, error: Error}} props */
function FilterError({ filter, error }) {
  const place = placeOfError(filter, error.message);
  const from = place && Math.max(0, place.start - AROUND_ERROR);
  return html`<${Notice} kind="danger">
    ${place &&
    html`<code dir="ltr">
      ${from ? "…" : ""}${filter.slice(from, place.start)}<mark>${cut(filter.slice(place.start, place.end), AROUND_ERROR) || " "}</mark>${cut(filter.slice(place.end), AROUND_ERROR)}
    </code>`}
    <${Text} value=${error.message} max=${600} />
  <//>`;
}
