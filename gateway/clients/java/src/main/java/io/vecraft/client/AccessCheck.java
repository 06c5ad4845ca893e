package io.vecraft.client;

import java.util.HashMap;
import java.util.Map;

/** The question whether an operation is allowed. Immutable. */
public final class AccessCheck {
  private final Map<String, String> fields;

  private AccessCheck(Map<String, String> fields) {
    this.fields = fields;
  }

  /**
   * Asks for the caller, on the cluster.
   *
   * @param operation a permission such as {@code records.read}, or a REST operation such as {@code
   *     search}
   */
  public static AccessCheck of(String operation) {
    return new AccessCheck(Map.of("operation", operation));
  }

  public AccessCheck collection(String name) {
    return with("collection", name);
  }

  public AccessCheck tenant(String name) {
    return with("tenant", name);
  }

  /** Asks about a key's id, a user, a group or a subject; needs {@code access.read}. */
  public AccessCheck principal(String name) {
    return with("principal", name);
  }

  private AccessCheck with(String field, String value) {
    Map<String, String> more = new HashMap<>(fields);
    more.put(field, value);
    return new AccessCheck(Map.copyOf(more));
  }

  Call<AccessDecision> call() {
    return Call.of(
        Call.Kind.INFO,
        RestRequest.of("POST", "/v1/access/check").json(fields),
        AccessDecision::of);
  }
}
