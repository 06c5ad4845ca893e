import { Field } from "../../../components/controls.js";
import { Dialog } from "../../../components/dialog.js";
import { Failed, Notice } from "../../../components/states.js";
import { Text } from "../../../components/text.js";
import { bytes, plural } from "../../../lib/format.js";
import { useLoad } from "../../../lib/load.js";
import { html, useState } from "../../../lib/ui.js";
import { ImportForm } from "./form.js";
import { scan } from "./source.js";

const ENCODINGS = [
  ["utf-8", "UTF-8"],
  ["utf-16le", "UTF-16 LE"],
  ["utf-16be", "UTF-16 BE"],
  ["windows-1252", "Western (Windows-1252)"],
  ["macintosh", "Western (Mac Roman)"],
  ["windows-1250", "Central European (Windows-1250)"],
  ["windows-1251", "Cyrillic (Windows-1251)"],
  ["windows-1253", "Greek (Windows-1253)"],
  ["windows-1254", "Turkish (Windows-1254)"],
  ["windows-1255", "Hebrew (Windows-1255)"],
  ["windows-1256", "Arabic (Windows-1256)"],
  ["shift_jis", "Japanese (Shift JIS)"],
  ["gb18030", "Chinese (GB 18030)"],
  ["big5", "Chinese (Big5)"],
  ["euc-kr", "Korean (EUC-KR)"],
];
const SEPARATORS = [
  [",", "Comma"],
  [";", "Semicolon"],
  ["\t", "Tab"],
  ["|", "Vertical bar"],
];

/**
 * @typedef {import("./source.js").Choices} Choices
 * @typedef {import("./source.js").Scan} Scan
 */

/** @param {{file: File, caller: object, collections: any[], onClose: () => void}} props */
export function ImportDialog({ file, caller, collections, onClose }) {
  const [choices, setChoices] = useState(/** @type {Choices} */ ({}));
  const [share, setShare] = useState(0);
  // While records are written, the dialog's own way out stops the import and shows how far it came.
  const [running, setRunning] = useState(/** @type {AbortController | null} */ (null));
  const scanned = useLoad((signal) => scan(file, choices, { signal, onProgress: setShare }), [choices]);
  const found = scanned.loading ? undefined : scanned.value;
  return html`<${Dialog} wide title=${html`Import <${Text} value=${file.name} max=${80} />`} onClose=${() => (running ? running.abort() : onClose())}>
    <${Reading} file=${file} found=${found} failed=${Boolean(scanned.error)} locked=${Boolean(running)} choices=${choices} onChange=${setChoices} />
    ${scanned.loading && html`<progress aria-label="Reading the file" value=${share}></progress>`}
    ${scanned.error && html`<${Failed} error=${scanned.error} />`}
    ${found && notices(found, choices).map((text) => html`<${Notice} kind="warning">${text}<//>`)}
    ${found
      ? html`<${ImportForm} scan=${found} caller=${caller} collections=${collections} onRunning=${setRunning} onClose=${onClose} />`
      : html`<div class="actions"><button type="button" onClick=${onClose}>Cancel</button></div>`}
  <//>`;
}

/**
 * What was guessed about the file.
 * @param {Scan} found
 * @param {Choices} choices
 */
function notices({ source, guessedEncoding, columns, totalLine }, choices) {
  const guessedLine = choices.headerLine === undefined ? (source.layout?.headerLine ?? 0) : 0;
  return [
    guessedEncoding && "The file is not UTF-8, and is read as Windows-1252. If letters below look wrong, choose its encoding.",
    guessedLine > 1 && `Line ${guessedLine} names the columns. What stands above it is left out.`,
    totalLine && `Line ${totalLine} looks like a total, and would become a record too.`,
    guessedLine > 0 &&
      columns.some(({ name }) => /^[-\d.,]+$/.test(name) || name.length > 60) &&
      "The names of the columns look like values. If the file has no names, set “Names in line” to 0.",
    columns.some(({ name }) => /^dim_?[01]$/i.test(name)) &&
      "Here each column becomes a field. The command vecraft import makes a vector of numbered columns.",
  ].filter(Boolean);
}

/** @param {{file: File, found?: Scan, failed: boolean, locked: boolean, choices: Choices, onChange: (choices: Choices) => void}} props */
function Reading({ file, found, failed, locked, choices, onChange }) {
  const layout = found?.source.layout;
  /**
   * @param {"encoding" | "separator"} name
   * @param {string[][]} options
   * @param {string} [detected]
   */
  const select = (name, options, detected) =>
    html`<select
      disabled=${locked}
      value=${choices[name] ?? detected ?? ""}
      onChange=${(/** @type {any} */ event) => onChange({ ...choices, [name]: event.target.value || undefined })}
    >
      <option value="">Detect</option>
      ${options.map(([value, title]) => html`<option value=${value}>${title}</option>`)}
    </select>`;
  /** @param {any} event */
  const chooseLine = ({ target }) =>
    onChange({ ...choices, headerLine: target.value === "" ? undefined : Math.max(0, Math.floor(target.valueAsNumber)) });
  const facts = found ? [plural(found.rows, "record"), plural(found.columns.length, "column"), layout ? "CSV" : "JSON"] : [];
  return html`<details class="import-reading" open=${failed || found?.guessedEncoding}>
    <summary class="muted">${[...facts, bytes(file.size)].join(" · ")}</summary>
    <div class="form-grid">
      <${Field} label="Encoding">${select("encoding", ENCODINGS, found?.source.encoding)}<//>
      ${(layout || !found) &&
      html`<${Field} label="Separator">${select("separator", SEPARATORS, layout?.separator[0])}<//>
        <${Field} label="Names in line">
          <input type="number" min="0" disabled=${locked} value=${choices.headerLine ?? layout?.headerLine ?? ""} onChange=${chooseLine} />
        <//>`}
    </div>
  </details>`;
}
