package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A session or a short-lived token.
 *
 * @param kind {@code session} or {@code token}
 * @param owner the user, or the key that made it
 * @param grants none for a session, which has those of its user
 * @param secret what a client sends as its API key; only in the response that made it
 */
public record AccessToken(
    String id,
    String kind,
    String owner,
    Optional<String> name,
    List<String> grants,
    Instant created,
    Instant expires,
    Optional<String> secret) {
  static AccessToken of(JsonNode token) {
    return new AccessToken(
        Answer.text(token, "id"),
        Answer.text(token, "kind"),
        Answer.text(token, "owner"),
        AccessJson.text(token, "name"),
        AccessJson.texts(token, "grants"),
        AccessJson.time(token, "created"),
        AccessJson.time(token, "expires"),
        AccessJson.text(token, "token"));
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "AccessToken[" + id + ", " + kind + ", " + owner + ", " + expires + "]";
  }
}
