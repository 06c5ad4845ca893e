import type { components } from "./api.js";

/** The requests and answers of the REST API, by their names in its OpenAPI document. */
export type Schemas = components["schemas"];
export type Warning = Schemas["Warnings"][number];
export type Metadata = Record<string, unknown>;

export interface Options {
  /** By default `http://127.0.0.1:8750`. It may end with the path of a proxy. */
  url?: string;
  /** An API key or a token. A function is called before each attempt. */
  apiKey?: string | (() => string | Promise<string>);
  /** Further headers of every request. */
  headers?: Record<string, string>;
  /** The time of one attempt; by default 35,000. */
  timeoutMs?: number;
  /** No attempt begins later than this after the first; by default 30,000. */
  retryMs?: number;
  /** By default, the first warnings go to the console. */
  onWarning?: (warning: Warning) => void;
  fetch?: typeof fetch;
}

export interface CallOptions {
  signal?: AbortSignal;
}

export interface WriteOptions extends CallOptions {
  /** A write is applied once, however often it is sent with this id. By default a random one. */
  requestId?: string;
}

type Scalar = string | number | bigint | boolean | Date;
/** What a field is compared with: an element if it is an array, and a date if it is a text. */
type Operand<V> = unknown extends V
  ? Scalar
  : V extends readonly (infer Element)[]
    ? Operand<Element>
    : V extends string
      ? V | Date
      : V extends number | bigint
        ? number | bigint
        : V & Scalar;
type Words = string | ({ words: string } & Metadata);

/** The operators on one field. */
export type Condition<V = unknown> = Partial<
  Record<"$eq" | "$ne" | "$gt" | "$gte" | "$lt" | "$lte", Operand<V>> &
    Record<"$in" | "$nin" | "$except", readonly Operand<V>[]> &
    Record<"$exists" | "$empty" | "$null", boolean> &
    Record<"$text" | "$text_any" | "$phrase", Words> &
    Record<"$prefix" | "$contains" | "$like", string> &
    Record<"$elem_match" | "$geo", Metadata> & { $size: number | Metadata }
> & { $not?: Condition<V> };

/** Conditions on the fields of metadata of type `T`, on paths into it, and on whole records. */
export type Filter<T = Metadata> = (string extends keyof T
  ? Metadata
  : { [Name in keyof T]?: Operand<T[Name]> | Condition<T[Name]> }) & {
  [path: `${string}${"." | "\\"}${string}`]: Scalar | Condition;
  $and?: readonly Filter<T>[];
  $or?: readonly Filter<T>[];
  $not?: Filter<T>;
  $at_least?: { n: number; of: readonly Filter<T>[] };
  $ids?: readonly string[];
  $has_vector?: boolean | string;
};

/** A part of a request with typed metadata and filters, whose vector may be a typed array. */
export type Given<Generated, T> = {
  [Name in keyof Generated]: Name extends "filters"
    ? Filter<T> | string
    : Name extends "metadata"
      ? T
      : Name extends "vector"
        ? Generated[Name] | Float32Array | Float64Array
        : Generated[Name];
};

/** A record of an answer. It lacks its metadata only if the request's `include` leaves it out. */
export type Found<Generated, T> = Omit<Generated, "metadata"> & { metadata: T };

/** One record of the journal: the operations of one request in one partition. */
export interface Change {
  hlc: string;
  time: string;
  request_id: string;
  principal: string;
  operations: Pick<Schemas["PlacedOperation"], "kind" | "outcome" | "id" | "tenant">[];
}
