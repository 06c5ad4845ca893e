package io.vecraft.edge.limits;

/**
 * Every limit of the edge: its flag, its default and the range that may be configured. A request
 * beyond one is told which, by the flag's name.
 */
public enum Limit implements ConfigurableLimit {
  DIMENSION("max-dimension", 4_096, 1, 65_536, "dimensions of a vector"),
  K("max-k", 10_000, 1, 10_000, "results of a search"),
  EF("max-ef", 20_000, 1, 1_000_000, "candidates that a search may ask the graph to keep"),
  SHARDS("max-shards", 64, 1, 256, "shards of a collection"),
  REPLICAS("max-replicas", 100, 1, 100, "storage nodes that have each shard of a collection"),
  COLLECTIONS("max-collections", 1_000, 1, 1_000_000, "collections of the cluster"),
  SCHEMA_FIELDS("max-schema-fields", 256, 0, 10_000, "declared fields of a collection"),
  BATCH_ITEMS("max-batch-items", 10_000, 1, 1_000_000, "items of one request"),
  BATCH_HITS(
      "max-batch-hits", 100_000, 1, 10_000_000, "results of a batch of searches: queries times k"),
  PAGE("max-page", 10_000, 1, 100_000, "entries of one page of a scroll, a history or a journal"),
  TRANSACTION_OPERATIONS(
      "max-transaction-operations", 1_000, 1, 100_000, "operations of a transaction"),
  TRANSACTION_BYTES(
      "max-transaction-bytes", 16L << 20, 1_024, 1L << 30, "bytes of the body of a transaction"),
  BODY_BYTES("max-body-bytes", 64L << 20, 1_024, 1L << 30, "bytes of a request body"),
  METADATA_BYTES(
      "max-metadata-bytes", 1L << 20, 2, 16L << 20, "bytes of the metadata of one record"),
  TEXT_BYTES("max-text-bytes", 1L << 20, 1, 16L << 20, "bytes of a text to embed"),
  PASSAGE_BYTES(
      "max-passage-bytes",
      64L << 20,
      1_024,
      1L << 30,
      "bytes of the records of one write with the vectors of their passages; in a cluster the default is 16 MiB"),
  FILTER_BYTES("max-filter-bytes", 1L << 20, 16, 16L << 20, "bytes of a filter"),
  JSON_DEPTH("max-json-depth", 64, 8, 1_000, "nesting of a JSON body"),
  TIMEOUT_MS("max-timeout-ms", 300_000, 1, 3_600_000, "milliseconds that a request may ask for"),
  TIMEOUT_DEFAULT_MS(
      "default-timeout-ms", 30_000, 1, 3_600_000, "milliseconds of a request that asks for none"),
  IN_FLIGHT_REQUESTS("max-in-flight-requests", 1_024, 1, 1_000_000, "requests at the same time"),
  IN_FLIGHT_BYTES(
      "max-in-flight-bytes", 512L << 20, 1L << 20, 1L << 40, "bytes of request bodies in memory"),
  CONNECTIONS("max-connections", 10_000, 1, 1_000_000, "connections"),
  SUBSCRIPTIONS("max-subscriptions", 256, 0, 100_000, "tails and watches at the same time"),
  TAIL_STALL_MS(
      "max-tail-stall-ms", 30_000, 100, 3_600_000, "milliseconds that a tail's reader may stall"),
  AUDIT_BUFFER_BYTES(
      "max-audit-buffer-bytes",
      32L << 20,
      1L << 16,
      1L << 32,
      "bytes of audit events that are not durable yet"),
  REQUESTS_PER_SECOND(
      "max-requests-per-second", 100_000, 1, 10_000_000, "requests a second of one key"),
  WRONG_KEYS_PER_MINUTE(
      "max-wrong-keys-per-minute", 600, 1, 10_000_000, "wrong keys a minute of one address"),
  PROXY_HOPS(
      "max-proxy-hops",
      0,
      0,
      16,
      "proxies in front of the server whose entries in X-Forwarded-For are trusted"),
  ERASURE_INTERVAL_S(
      "erasure-interval-s",
      86_400,
      0,
      2_592_000,
      "seconds between two passes that remove erased records from the files"),
  RECORD_VERSIONS(
      "max-record-versions",
      100_000,
      1,
      10_000_000,
      "versions of one record in its time-travel window"),
  TIME_TRAVEL_WINDOW_S(
      "max-time-travel-window-s", 2_592_000, 1, 315_360_000, "seconds of a time-travel window"),
  HNSW_M("max-m", 128, 2, 128, "links of a vector in the graph"),
  EF_CONSTRUCTION("max-ef-construction", 4_096, 4, 10_000, "candidates while the graph is built"),
  EMBEDDING_TEXTS(
      "max-embedding-texts", 128, 1, 2_048, "texts of one call of an embedding service"),
  EMBEDDING_CALL_MS(
      "max-embedding-call-ms", 30_000, 1, 600_000, "milliseconds of one call of such a service"),
  IDLE_CONNECTION_MS(
      "max-idle-connection-ms",
      75_000,
      1_000,
      3_600_000,
      "milliseconds that a connection stays open without a request; load balancers must close"
          + " first"),
  CONNECTION_AGE_MS(
      "max-connection-age-ms",
      300_000,
      0,
      86_400_000,
      "milliseconds after which a client is asked to open a new connection; 0 for never");

  private final Definition definition;

  Limit(String flag, long byDefault, long min, long max, String help) {
    this.definition = new Definition(flag, byDefault, min, max, help);
  }

  @Override
  public Definition definition() {
    return definition;
  }
}
