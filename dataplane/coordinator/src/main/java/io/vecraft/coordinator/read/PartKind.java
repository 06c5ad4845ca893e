package io.vecraft.coordinator.read;

/** Kinds of parts of reads, by how long they take. */
enum PartKind {
  GET,
  COUNT,
  HISTORY,
  PAGE,
  VERSION,
  QUERY_LOOKUP,
  QUERY_SEARCH,
  QUERY_SCAN
}
