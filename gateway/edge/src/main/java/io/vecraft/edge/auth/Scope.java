package io.vecraft.edge.auth;

/** What a grant must cover for a call. Each scope has its check in {@link Permit}. */
public enum Scope {
  /** The call needs no key. */
  PUBLIC,
  /** Every caller may ask about itself; about others, it needs the permission on the cluster. */
  CALLER,
  /** The call needs a grant without a pattern. */
  CLUSTER,
  /** The call names one collection, and stays within a tenant and the filters of roles. */
  COLLECTION,
  /** The call names one collection, and concerns all its tenants and records. */
  WHOLE_COLLECTION,
  /** The call names one collection, and a grant on any part of it is enough. */
  DEFINITION,
  /** The call names several collections, and needs a grant for each. */
  COLLECTIONS,
  /** The call names one collection, or else concerns the cluster. */
  COLLECTION_OR_CLUSTER,
  /** Every key may call; the answer contains only the collections that its grants cover. */
  VISIBLE
}
