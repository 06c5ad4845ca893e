package io.vecraft.client;

/** What a {@link Search} ranks by. */
public enum SearchMode {
  /** The words, in the text fields. */
  TEXT,
  /** The given vector, or the embedding of the text. */
  VECTOR,
  /** Both, fused. */
  HYBRID
}
