package io.vecraft.client;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A new API key, or changes of one. Immutable. */
public final class KeySpec {
  private final Map<String, @Nullable Object> fields;

  private KeySpec(Map<String, @Nullable Object> fields) {
    this.fields = fields;
  }

  /** A new key; it needs {@link #grants}. */
  public static KeySpec named(String name) {
    return changes().name(name);
  }

  /** What is not set keeps its value. */
  public static KeySpec changes() {
    return new KeySpec(new LinkedHashMap<>());
  }

  /** Tells people what the key is for. */
  public KeySpec name(String name) {
    return with("name", name);
  }

  /**
   * Roles, each alone or followed by {@code :COLLECTION}, {@code :PREFIX*} or {@code
   * :COLLECTION/TENANT}.
   */
  public KeySpec grants(String... grants) {
    return with("grants", List.of(grants));
  }

  /** From when on it is refused. */
  public KeySpec expires(Instant time) {
    return with("expires", time.toString());
  }

  /** Removes the expiry. */
  public KeySpec neverExpires() {
    return with("expires", null);
  }

  /** A user or subject whose rights bound those of the key. */
  public KeySpec owner(String name) {
    return with("owner", name);
  }

  /** Removes the owner. */
  public KeySpec withoutOwner() {
    return with("owner", null);
  }

  private KeySpec with(String field, @Nullable Object value) {
    return new KeySpec(AccessJson.with(fields, field, value));
  }

  Map<String, @Nullable Object> fields() {
    return fields;
  }
}
