package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An API key with all that the server knows of it.
 *
 * @param owner the user or subject whose rights bound those of the key
 * @param previousExpires when the secret before the last rotation ends
 * @param lastUsed the beginning of the hour of its last use; only in a list
 * @param secret what clients send; only in the response of a creation or rotation
 */
public record KeyInfo(
    String id,
    String name,
    List<String> grants,
    Optional<String> owner,
    Instant created,
    Optional<Instant> expires,
    Optional<Instant> rotated,
    Optional<Instant> previousExpires,
    Optional<Instant> lastUsed,
    Optional<String> secret) {
  static KeyInfo of(JsonNode key) {
    return new KeyInfo(
        Answer.text(key, "id"),
        Answer.text(key, "name"),
        AccessJson.texts(key, "grants"),
        AccessJson.text(key, "owner"),
        AccessJson.time(key, "created"),
        AccessJson.timeIfAny(key, "expires"),
        AccessJson.timeIfAny(key, "rotated"),
        AccessJson.timeIfAny(key, "previous_expires"),
        AccessJson.timeIfAny(key, "last_used"),
        AccessJson.text(key, "key"));
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "KeyInfo[" + id + ", " + name + ", " + grants + "]";
  }
}
