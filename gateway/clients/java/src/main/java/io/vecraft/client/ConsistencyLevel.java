package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;

/** How fresh a read is. */
public enum ConsistencyLevel {
  /** No waiting; the response reports how stale it is. */
  EVENTUAL,
  /** At most as stale as a given bound. */
  BOUNDED,
  /** Sees what the session wrote and read before. */
  READ_YOUR_WRITES,
  /** Sees every write that was acknowledged before the read began. */
  STRONG;

  String wireName() {
    return WireNames.of(this);
  }

  /** Programs loop over the levels, so a newer one counts as the weakest instead of as unknown. */
  static ConsistencyLevel of(JsonNode wireName) {
    return WireNames.read(wireName.asText(), EVENTUAL);
  }
}
