import { Table } from "../../../components/listing.js";
import { Text } from "../../../components/text.js";
import { html } from "../../../lib/ui.js";
import { notationsOf } from "./columns.js";
import { TYPES, withType } from "./plan.js";
import { NOTATIONS } from "./values.js";

/** @typedef {import("./plan.js").Column} Column */

/**
 * The columns of the file, each with its type to choose.
 * @param {{columns: Column[], defined: boolean, onChange: (columns: Column[]) => void}} props `defined`: the collection exists
 */
export function ColumnTable({ columns, defined, onChange }) {
  /** @param {Column} changed */
  const replace = (changed) =>
    onChange(
      columns.map((column) => {
        if (column.profile === changed.profile) return changed;
        // A record has one id and one default vector.
        const displaced = column.type === changed.type && ["id", "vector"].includes(column.type);
        return displaced ? withType(column, column.profile.type) : column;
      }),
    );
  /** @type {import("../../../components/listing.js").Column<Column>[]} */
  const parts = [
    { title: "Column", class: "import-name", cell: ({ field }) => html`<${Text} value=${field} max=${60} />` },
    { title: "Type", cell: (column) => html`<${TypeChoice} column=${column} onChange=${replace} />` },
    {
      title: "Search",
      class: "import-search",
      cell: (column) =>
        ["text", "keyword"].includes(column.type) &&
        html`<input
          type="checkbox"
          aria-label=${`Search the words of ${column.field}`}
          checked=${column.searched}
          disabled=${defined}
          onChange=${() => replace({ ...column, searched: !column.searched })}
        />`,
    },
    { title: "Values", class: "import-values", cell: (column) => html`<${Values} column=${column} />` },
  ];
  return html`<div class="import-columns"><${Table} label="Columns" rows=${columns} columns=${parts} /></div>`;
}

/** @param {{column: Column, onChange: (column: Column) => void}} props */
function TypeChoice({ column, onChange }) {
  const { profile, type, field } = column;
  const { kind } = TYPES[type];
  return html`<select class="small" aria-label=${`Type of ${field}`} value=${type} onChange=${(/** @type {any} */ event) => onChange(withType(column, event.target.value))}>
      ${Object.entries(TYPES)
        .filter(([name]) => name !== "vector" || profile.dimension)
        .map(([name, { title }]) => html`<option value=${name}>${name === "vector" ? `${title} (${profile.dimension})` : title}</option>`)}
    </select>
    ${kind &&
    profile.ambiguous[kind] &&
    html`<select
      class="small"
      required
      aria-label=${`Notation of ${field}`}
      value=${column.notation}
      onChange=${(/** @type {any} */ event) => onChange({ ...column, notation: event.target.value })}
    >
      <option value="">Written as…</option>
      ${notationsOf(kind).map((name) => html`<option value=${name}>${NOTATIONS[name].example}</option>`)}
    </select>`}`;
}

/** @param {{column: Column}} props */
function Values({ column: { profile, type, notation, note } }) {
  const { kind } = TYPES[type];
  const problem = kind && !notation ? `“${profile.ambiguous[kind]}” can be read in two ways. Choose how it is written.` : note;
  return html`<div class="clip muted">${profile.examples.map((example, index) => html`${index > 0 && " · "}<bdi>${example}</bdi>`)}</div>
    ${problem && html`<div class="import-note"><${Text} value=${problem} /></div>`}`;
}
