package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;

/** What became of one record of a write. */
public enum Outcome {
  /** Written, whether it existed or not. */
  WRITTEN,
  /** Written; it did not exist. */
  CREATED,
  /** Changed. */
  UPDATED,
  /** Deleted. */
  DELETED,
  /** Not written: its precondition did not hold. */
  CONFLICT,
  /** Not changed: it does not exist. */
  NOT_FOUND,
  /** Not written: its part of the cluster did not answer. */
  UNAVAILABLE,
  /** It is unknown whether it was written. */
  OUTCOME_UNKNOWN,
  /** An outcome that this version of the client does not know. */
  OTHER;

  static Outcome of(JsonNode wireName) {
    return WireNames.read(wireName.asText(), OTHER);
  }

  /** Whether repeating the request can still change it. */
  boolean isUndecided() {
    return this == UNAVAILABLE || this == OUTCOME_UNKNOWN;
  }
}
