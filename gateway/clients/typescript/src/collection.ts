import { changes } from "./changes.js";
import { invalid } from "./errors.js";
import { encode } from "./json.js";
import type { Transport } from "./transport.js";
import type { CallOptions, Change, Filter, Found, Given, Schemas, WriteOptions } from "./types.js";
import { type UploadOptions, type UploadReport, upload } from "./upload.js";

export type NewRecord<T> = Given<Schemas["Record"], T>;
export type StoredRecord<T> = Found<Schemas["StoredRecord"], T>;
/** An answer whose list of records, under that name, has typed metadata. */
type With<Answer, Name extends string, Item> = Omit<Answer, Name> & Record<Name, Item[]>;
/** In a patch, null removes a key. */
type Patch<T> = { [Name in keyof T]?: T[Name] | null };

/** The records of one collection, whose metadata has the type `T`. */
export class Collection<T> {
  readonly name: string;
  readonly #transport: Transport;
  readonly #tenant: string | undefined;

  constructor(transport: Transport, name: string, tenant?: string) {
    // A URL would lose such a segment, and name another route.
    if (typeof name !== "string" || /^\.{0,2}$/.test(name)) {
      throw invalid("collection", `'${name}' is no name`);
    }
    this.name = name;
    this.#transport = transport;
    this.#tenant = tenant;
  }

  /** Creates the collection, unless it exists with this definition. */
  create(
    definition: Schemas["CollectionRequest"],
    options?: WriteOptions,
  ): Promise<Schemas["CollectionChanged"]> {
    return this.#call("PUT", "", definition, options);
  }

  describe(options?: CallOptions): Promise<Schemas["CollectionDescription"]> {
    return this.#call("GET", "", undefined, options);
  }

  /** Deletes the collection with the records of all tenants. */
  drop(options?: WriteOptions): Promise<Schemas["DropAnswer"]> {
    return this.#call("DELETE", "", undefined, options);
  }

  /** Writes records with one request. The result of each says whether its condition has held. */
  upsert(
    records: readonly NewRecord<T>[],
    options?: WriteOptions,
  ): Promise<Schemas["BatchAnswer"]> {
    return this.#call("POST", "/vectors", { vectors: records }, options);
  }

  /** Writes any number of records in batches. */
  upload(
    records: Iterable<NewRecord<T>> | AsyncIterable<NewRecord<T>>,
    options: UploadOptions = {},
  ): Promise<UploadReport> {
    const { signal } = options;
    return upload(records, (body) => this.#call("POST", "/vectors", body, { signal }), options);
  }

  /** Changes the record with an `id`, or all that match `filters`. */
  patch(
    request: Omit<Given<Schemas["PatchOneRequest"], T>, "metadata"> & { metadata?: Patch<T> },
    options?: WriteOptions,
  ): Promise<Schemas["WriteAnswer"] | Schemas["FilterPatchAnswer"]> {
    return this.#call("POST", "/vectors/patch", request, options);
  }

  /** Deletes the records with an `id` or `ids`, or all that match `filters`. */
  delete(
    request: Given<Schemas["DeleteRequest"], T>,
    options?: WriteOptions,
  ): Promise<Schemas["WriteAnswer"] | Schemas["DeleteAnswer"]> {
    return this.#call("POST", "/vectors/delete", request, options);
  }

  search(
    request: Given<Schemas["SearchRequest"], T>,
    options?: CallOptions,
  ): Promise<With<Schemas["SearchAnswer"], "results", Found<Schemas["ScoredVector"], T>>> {
    return this.#call("POST", "/search", request, options);
  }

  /** Runs one query tree, or lists records in an order. */
  query(
    request: Given<Omit<Schemas["QueryRequest"], "queries">, T>,
    options?: CallOptions,
  ): Promise<With<Schemas["QueryAnswer"], "results", Found<Schemas["QueryHit"], T>>> {
    return this.#call("POST", "/query", request, options);
  }

  async get(id: string, options?: CallOptions): Promise<StoredRecord<T> | undefined> {
    type Answer = With<Schemas["GetAnswer"], "vectors", StoredRecord<T>>;
    return (await this.#call<Answer>("POST", "/vectors/get", { ids: [id] }, options)).vectors[0];
  }

  async count(filters?: Filter<T> | string, options?: CallOptions): Promise<number> {
    type Answer = Schemas["CountAnswer"];
    return (await this.#call<Answer>("POST", "/vectors/count", { filters }, options)).count;
  }

  /** Yields all matching records as they were at one moment. */
  async *scroll(
    request: Given<Omit<Schemas["ScrollRequest"], "cursor">, T> = {},
    options?: CallOptions,
  ): AsyncGenerator<StoredRecord<T>, void> {
    let cursor: string | undefined;
    do {
      const page = await this.#call<With<Schemas["ScrollAnswer"], "vectors", StoredRecord<T>>>(
        "POST",
        "/vectors/scroll",
        { ...request, cursor },
        options,
      );
      yield* page.vectors;
      cursor = page.cursor;
    } while (cursor !== undefined);
  }

  /** Yields the changes from a version or a time on, itself included, and waits for new ones. */
  changes({
    from = "0",
    signal,
  }: CallOptions & { from?: string | Date } = {}): AsyncGenerator<Change, void> {
    const start = from instanceof Date ? from.toISOString() : from;
    const path = `/v1/journal/tail?${new URLSearchParams({ collection: this.name, from: start })}`;
    return changes(
      (after) => this.#send(path, { signal }, after ? { "Last-Event-ID": after } : {}),
      signal,
    );
  }

  async #call<Answer>(
    method: string,
    route: string,
    request: object | string | undefined,
    { signal, requestId }: WriteOptions = {},
  ): Promise<Answer> {
    const body = typeof request === "object" ? encode(request) : request;
    const response = await this.#send(
      `/v1/collections/${encodeURIComponent(this.name)}${route}`,
      { method, body, signal },
      { "Content-Type": "application/json", ...(requestId && { "Idempotency-Key": requestId }) },
    );
    return response.json();
  }

  #send(path: string, init: RequestInit, headers: Record<string, string>): Promise<Response> {
    if (this.#tenant !== undefined) headers["X-Tenant"] = this.#tenant;
    return this.#transport.send(new Request(this.#transport.url + path, { ...init, headers }));
  }
}
