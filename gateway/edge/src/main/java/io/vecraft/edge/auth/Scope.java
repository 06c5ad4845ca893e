package io.vecraft.edge.auth;

/** What a grant must cover for a call. Each scope has its check in {@link Permit}. */
public enum Scope {
  /** The call needs no key. */
  PUBLIC,
  /** The call needs a grant that is not limited to a collection. */
  CLUSTER,
  /** The call names one collection. */
  COLLECTION,
  /** The call names several collections, and needs a grant for each. */
  COLLECTIONS,
  /** The call names one collection, or else concerns the cluster. */
  COLLECTION_OR_CLUSTER,
  /** Every key may call; the answer contains only the collections that its grants cover. */
  VISIBLE
}
