// A file as a stream of text with "\n" at the end of each line, whatever its compression and encoding.

/** The file cannot be imported as it is. The message names the place and the remedy. */
export class FileError extends Error {}

/** The file has bytes that only another encoding than UTF-8 explains. */
export class NotUnicode extends FileError {}

/** No record is as long, so a reader that has collected more has missed its end. */
export const RECORD_CHARS_MAX = 16 << 20;

/** @type {[string, string][]} */
const OTHER_FORMATS = [
  ["PK\x03\x04", "a spreadsheet or a ZIP archive"],
  ["\xd0\xcf\x11\xe0", "a spreadsheet"],
  ["PAR1", "a Parquet file"],
  ["\x93NUMPY", "a NumPy array"],
  ["\x28\xb5\x2f\xfd", "compressed with Zstandard"],
];

/**
 * @param {Blob} file
 * @param {(share: number) => void} [onProgress]
 * @returns {AsyncGenerator<Uint8Array>}
 */
async function* bytesOf(file, onProgress) {
  const SLICE = 1 << 18;
  let at = 0;
  // Small slices keep the page responsive and the progress smooth.
  let stream = new ReadableStream({
    async pull(controller) {
      if (at >= file.size) return controller.close();
      onProgress?.(at / file.size);
      controller.enqueue(new Uint8Array(await file.slice(at, (at += SLICE)).arrayBuffer()));
    },
  });
  let gzip = false;
  try {
    const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
    gzip = first === 0x1f && second === 0x8b;
    if (gzip) stream = stream.pipeThrough(new DecompressionStream("gzip"));
    const reader = stream.getReader();
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } catch (error) {
    if (gzip && error instanceof TypeError) throw new FileError("The gzip file is damaged, cut off, or made of several parts.");
    throw new FileError("The file cannot be read: it is a folder, or has changed. Choose it again.");
  }
}

/**
 * The encoding that the first bytes show, else UTF-8.
 * @param {Blob} file
 */
export async function encodingOf(file) {
  const { value = new Uint8Array() } = await bytesOf(file).next();
  const start = String.fromCharCode(...value.subarray(0, 512));
  const other = OTHER_FORMATS.find(([magic]) => start.startsWith(magic));
  if (other) throw new FileError(`This is ${other[1]}. Save it as CSV, or use the command vecraft import, which reads more formats.`);
  if (start.startsWith("\xff\xfe\0\0") || start.startsWith("\0\0\xfe\xff")) {
    throw new FileError("The file is in UTF-32. Save it as UTF-8.");
  }
  if (/^(\xff\xfe|([^\0]\0){2})/.test(start)) return "utf-16le";
  return /^(\xfe\xff|(\0[^\0]){2})/.test(start) ? "utf-16be" : "utf-8";
}

/**
 * @param {Blob} file
 * @param {string} encoding
 * @param {(share: number) => void} [onProgress]
 * @returns {AsyncGenerator<string>}
 */
export async function* textOf(file, encoding, onProgress) {
  const decoder = new TextDecoder(encoding, { fatal: true });
  let line = 1;
  let afterReturn = false;
  let beyondAscii = false;
  /** @param {Uint8Array} [bytes] absent at the end */
  const decode = (bytes) => {
    try {
      return decoder.decode(bytes, { stream: bytes !== undefined });
    } catch {
      const lenient = new TextDecoder(encoding).decode(bytes);
      const place = line + lineEnds(lenient.slice(0, Math.max(0, lenient.indexOf("\ufffd"))));
      const message = `Line ${place} is not in the encoding ${encoding.toUpperCase()}. Choose the encoding of the file.`;
      // Correct characters of UTF-8 elsewhere in the file speak against a code page.
      const mixed = beyondAscii || /[\u0080-\ufffc]/.test(lenient);
      throw encoding === "utf-8" && !mixed ? new NotUnicode(message) : new FileError(message);
    }
  };
  for await (const bytes of bytesOf(file, onProgress)) {
    const raw = decode(bytes);
    if (!raw) continue;
    /** @type {string} */
    const text = (afterReturn && raw[0] === "\n" ? raw.slice(1) : raw).replace(/\r\n?/g, "\n");
    afterReturn = raw.endsWith("\r");
    beyondAscii ||= /[\u0080-\uffff]/.test(text);
    if (text.includes("\0")) {
      throw new FileError(`Line ${line + lineEnds(text.split("\0")[0])} has a zero byte: this is no text file, or it is damaged.`);
    }
    line += lineEnds(text);
    yield text;
  }
  decode();
}

/** @param {string} text */
export function lineEnds(text) {
  let found = 0;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) found++;
  return found;
}
