package io.vecraft.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A short-lived token. Immutable. */
public final class TokenSpec {
  private final Map<String, @Nullable Object> fields;

  private TokenSpec(Map<String, @Nullable Object> fields) {
    this.fields = fields;
  }

  /** With all grants of the caller, for an hour. */
  public static TokenSpec ofCaller() {
    return new TokenSpec(new LinkedHashMap<>());
  }

  /** Only these of the grants of the caller. */
  public TokenSpec grants(String... grants) {
    return with("grants", List.of(grants));
  }

  /** From a minute to 12 hours. */
  public TokenSpec ttl(Duration ttl) {
    return with("ttl_s", ttl.toSeconds());
  }

  /** Tells people what the token is for. */
  public TokenSpec name(String name) {
    return with("name", name);
  }

  private TokenSpec with(String field, @Nullable Object value) {
    return new TokenSpec(AccessJson.with(fields, field, value));
  }

  Map<String, @Nullable Object> fields() {
    return fields;
  }
}
