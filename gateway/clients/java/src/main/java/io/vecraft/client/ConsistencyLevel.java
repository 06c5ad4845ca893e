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
  STRONG,
  /** A level of a newer server that this version of the client does not know. */
  UNKNOWN;

  String wireName() {
    return WireNames.of(this);
  }

  static ConsistencyLevel of(JsonNode wireName) {
    return WireNames.read(wireName.asText("eventual"), UNKNOWN);
  }
}
