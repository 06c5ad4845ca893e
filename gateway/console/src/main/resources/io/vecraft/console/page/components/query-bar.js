import { dateTime, stampMillis } from "../lib/format.js";
import { useLoad } from "../lib/load.js";
import { hasSpellings, hasWords, isFilterError, momentOf, searchableVectors } from "../lib/query.js";
import { currentRoute, hrefWith, update } from "../lib/router.js";
import { html, useEffect, useLayoutEffect, useRef, useState } from "../lib/ui.js";
import { FilterBox } from "./filter-box.js";
import { Icon } from "./icon.js";
import { headingOf } from "./record.js";
import { Empty, Failed, Loaded, Notice } from "./states.js";
import { Text } from "./text.js";

const TYPING_PAUSE_MS = 120;

/**
 * What is typed, until the address changes.
 * @param {string} submitted
 */
function useDraft(submitted) {
  const draft = useState(submitted);
  useLayoutEffect(() => draft[1](submitted), [submitted]);
  return draft;
}

/**
 * The words and the filter of the address.
 * @param {object} props
 * @param {import("./scope.js").Scope} props.scope
 * @param {import("../lib/router.js").Params} props.params
 * @param {import("../lib/load.js").Load<unknown>} props.state of the view's answer; submitting the same again repeats it
 * @param {boolean} [props.filterOnly]
 * @param {boolean} [props.live] searches while the words are typed
 * @param {string} [props.purpose] the placeholder of the words
 * @param {unknown} [props.children] a control beside the form
 */
export function QueryBar({ scope, params, state, filterOnly, live, purpose = "Search", children }) {
  const [words, setWords] = useDraft(params.q ?? "");
  const [filter, setFilter] = useDraft(params.filter ?? "");
  const box = useRef(/** @type {HTMLInputElement | null} */ (null));
  const takesText = hasWords(scope.collection) || scope.collection.embedding;
  const withWords = !filterOnly && (takesText || searchableVectors(scope.collection).length > 0);

  useEffect(() => {
    /** @param {KeyboardEvent} event */
    const focusOnSlash = (event) => {
      const typing = /** @type {Element} */ (event.target).closest("input, textarea, select, dialog");
      if (event.key !== "/" || typing || event.ctrlKey || event.metaKey || !box.current) return;
      event.preventDefault();
      box.current.select();
    };
    addEventListener("keydown", focusOnSlash);
    return () => removeEventListener("keydown", focusOnSlash);
  }, []);

  const pause = useRef(0);
  const onWords = () => {
    const q = box.current?.value ?? "";
    setWords(q);
    clearTimeout(pause.current);
    // A vector is searched for only when it is complete.
    if (!live || !hasSpellings(scope.collection) || /^\s*[[{]/.test(q)) return;
    const route = currentRoute.get();
    pause.current = window.setTimeout(() => {
      // All keystrokes of a search are one step for Back.
      if (currentRoute.get() === route) update({ q, prefix: 1, like: null, page: null }, { replace: Boolean(route.params.prefix) });
    }, TYPING_PAUSE_MS);
  };

  /** @param {string} nextFilter */
  const submit = (nextFilter) => {
    clearTimeout(pause.current);
    const before = location.hash;
    const like = words.trim() ? null : params.like;
    setFilter(nextFilter);
    const sameFilter = nextFilter === (params.filter ?? "");
    const changes = { q: words.trim(), prefix: null, filter: nextFilter, like, page: null, area: sameFilter ? params.area : null };
    update(changes, { replace: Boolean(params.prefix) && sameFilter });
    if (location.hash === before) state.reload();
  };
  /** @param {Event} event */
  const onSubmit = (event) => {
    event.preventDefault();
    submit(filter.trim());
  };

  const form = html`<form class="query-bar" role="search" onSubmit=${onSubmit}>
    ${withWords &&
    html`<div class="box words">
      <${Icon} name="search" />
      <input
        ref=${box}
        type="search"
        dir="auto"
        aria-label="Search"
        autocomplete="off"
        placeholder=${takesText ? purpose : "Paste a vector, such as [0.1, 0.9]"}
        value=${words}
        onInput=${onWords}
      />
    </div>`}
    <${FilterBox}
      scope=${scope}
      value=${filter}
      onInput=${setFilter}
      onClear=${() => submit("")}
      error=${isFilterError(state.error) && filter === params.filter ? state.error : undefined}
    />
    <button class="primary">${withWords ? "Search" : "Apply"}</button>
  </form>`;
  return html`<div class="query-row">${form}${children}</div>
    ${withWords && params.like && html`<${Like} key=${params.like} scope=${scope} id=${params.like} params=${params} />`}`;
}

/** @param {{scope: import("./scope.js").Scope, id: string, params: import("../lib/router.js").Params}} props */
function Like({ scope, id, params }) {
  const record = useLoad(async (signal) => (await scope.read("vectors/get", { ids: [id], include: ["metadata"], ...momentOf(params) }, signal)).vectors[0], []).value;
  const badge = useRef(/** @type {HTMLElement | null} */ (null));
  // The link that led here is gone, and the new hits follow this badge.
  useEffect(() => badge.current?.focus(), []);
  return html`<div class="row">
    <span class="badge accent" ref=${badge} tabindex="-1" title=${id}>
      <${Icon} name="like" />More like <span class="clip"><${Text} value=${(record && headingOf(scope, record)) || id} max=${60} /></span>
    </span>
    <a class="small" href=${hrefWith({ like: null, using: null, page: null })}>Clear</a>
  </div>`;
}

/**
 * As Loaded, below a QueryBar: that shows the error of a filter itself.
 * @template T
 * @param {{state: import("../lib/load.js").Load<T>, params: import("../lib/router.js").Params, label: string, children: (value: T) => unknown}} props
 */
export function Answer({ state, params, label, children }) {
  if (isFilterError(state.error)) return html`<${Empty} title="Correct the filter to see records" icon="filter" />`;
  if (state.error && params.at) {
    return html`<${Failed} error=${state.error} retry=${state.reload} />
      <p><a href=${hrefWith({ at: null })}>Leave this moment</a></p>`;
  }
  return html`<${Loaded} state=${state} label=${label}>${children}<//>`;
}

/** @param {{asOf: string}} props */
export function PastNotice({ asOf }) {
  return html`<${Notice} kind="warning" icon="clock">
    This is the past: <strong>${dateTime(stampMillis(asOf))}</strong>.${" "}
    <a href=${hrefWith({ at: null, page: null })}>Back to now</a>
  <//>`;
}

/** @param {{problem: string}} props */
export function CannotSearch({ problem }) {
  return html`<${Empty} title="This collection cannot answer this search">
    <p>${problem}</p>
    <a class="button" href=${hrefWith({ q: null, like: null })}>Clear the search</a>
  <//>`;
}

/** @param {{params: import("../lib/router.js").Params, searched?: boolean, warned?: boolean}} props `warned`: the server has given a better hint */
export function NoRecords({ params, searched, warned }) {
  if (params.page) {
    return html`<${Empty} title="This page is empty"><a class="button" href=${hrefWith({ page: null })}>First page</a><//>`;
  }
  if (params.filter) {
    return html`<${Empty} title="No record matches" icon="filter">
      ${!warned && html`<p>Check the names of the fields, and the types of the values: the number 7 is not the text '7'.</p>`}
      <a class="button" href=${hrefWith({ filter: null })}>Remove the filter</a>
    <//>`;
  }
  if (searched) return html`<${Empty} title="No record matches"><p>Try other words, or fewer.</p><//>`;
  return html`<${Empty} title=${params.at ? "No records at this moment" : "No records yet"} icon="collections">
    ${!params.at && html`<a class="button" href="#/start">Import a file</a>`}
  <//>`;
}
