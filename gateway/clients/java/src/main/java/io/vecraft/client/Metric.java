package io.vecraft.client;

/** How vectors of a collection are compared. */
public enum Metric {
  /** By the angle between them. */
  COSINE,
  /** By their dot product. */
  DOT,
  /** By their Euclidean distance. */
  L2,
  /** One that this version of the client does not know; see {@link CollectionInfo#details}. */
  UNKNOWN,
  /** By the sum of their absolute differences. */
  L1
}
