import { VecraftError } from "./errors.js";
import { encode } from "./json.js";
import type { CallOptions, Schemas } from "./types.js";

const BATCH_RECORDS = 500;
/** Below the default limit of nginx, whose refusal a web page cannot read. */
const BATCH_BYTES = 1_000_000;

export interface UploadOptions extends CallOptions {
  /** Called after each batch, with the numbers so far. */
  onProgress?: (report: UploadReport) => void;
}

export interface UploadReport {
  written: number;
  /** The ids of the records whose condition, such as `if_absent`, did not hold. */
  refused: string[];
}

/** Sends the records in their order, one batch at a time. */
export async function upload(
  records: Iterable<{ id?: string }> | AsyncIterable<{ id?: string }>,
  send: (body: string) => Promise<Schemas["BatchAnswer"]>,
  options: UploadOptions,
): Promise<UploadReport> {
  const report: UploadReport = { written: 0, refused: [] };
  const utf8 = new TextEncoder();
  let recordsMax = BATCH_RECORDS;

  async function write(batch: string[]): Promise<void> {
    try {
      for (const { id, outcome } of (await send(`{"vectors":[${batch}]}`)).results) {
        if (outcome === "conflict" || outcome === "not_found") report.refused.push(id);
        else report.written++;
      }
    } catch (error) {
      // After an attempt that may have been applied, the code is another one.
      const isTooLarge =
        error instanceof VecraftError && ["http_413", "body_too_large"].includes(error.code);
      if (!isTooLarge || batch.length === 1) throw error;
      const half = Math.ceil(batch.length / 2);
      recordsMax = Math.min(recordsMax, half);
      await write(batch.slice(0, half));
      return write(batch.slice(half));
    }
    options.onProgress?.(report);
  }

  let batch: string[] = [];
  let bytes = 0;
  let index = 0;
  const ids = new Set<string | undefined>();
  try {
    for await (const record of records) {
      const json = encode(record, `records[${index++}]`);
      const size = utf8.encode(json).length + 1;
      // A request has no id twice. As in two writes, the later record wins.
      const isRepeated = record.id !== undefined && ids.has(record.id);
      if (batch.length >= recordsMax || isRepeated || (bytes > 0 && bytes + size > BATCH_BYTES)) {
        await write(batch);
        [batch, bytes] = [[], 0];
        ids.clear();
      }
      batch.push(json);
      bytes += size;
      ids.add(record.id);
    }
    if (batch.length > 0) await write(batch);
    return report;
  } catch (error) {
    if (!(error instanceof VecraftError)) throw error;
    const before = report.written + report.refused.length;
    // The server counts the records of one batch.
    const ofUpload = (text: string): string =>
      text.replace(/\bvectors\[(\d+)]/, (_, at) => `records[${before + Number(at)}]`);
    const message = `${ofUpload(error.message)}; ${report.written} records were written before`;
    const field = error.field && ofUpload(error.field);
    throw new VecraftError(error.code, message, { ...error, field, cause: error });
  }
}
