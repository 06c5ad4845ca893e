package io.vecraft.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A new identity, or changes of one: what is not set keeps its value. Immutable. */
public final class IdentitySpec {
  private final Map<String, @Nullable Object> fields;

  private IdentitySpec(Map<String, @Nullable Object> fields) {
    this.fields = fields;
  }

  /** A user, who is created if missing. */
  public static IdentitySpec user() {
    return changes().with("kind", "user");
  }

  /** A group, which is created if missing. */
  public static IdentitySpec group() {
    return changes().with("kind", "group");
  }

  /** The subject of an issuer, named {@code ISSUER:SUBJECT}. */
  public static IdentitySpec subject() {
    return changes().with("kind", "subject");
  }

  /** Of an identity that exists. */
  public static IdentitySpec changes() {
    return new IdentitySpec(new LinkedHashMap<>());
  }

  /**
   * Roles, each alone or followed by {@code :COLLECTION}, {@code :PREFIX*} or {@code
   * :COLLECTION/TENANT}.
   */
  public IdentitySpec grants(String... grants) {
    return with("grants", List.of(grants));
  }

  /** Of a user, 12 characters or more; it ends the user's sessions. */
  public IdentitySpec password(String password) {
    return with("password", password);
  }

  /** Refuses a user or subject, with its keys and tokens. */
  public IdentitySpec disabled(boolean disabled) {
    return with("disabled", disabled);
  }

  /** All members of a group: users and subjects. */
  public IdentitySpec members(String... names) {
    return with("members", List.of(names));
  }

  /** All who may change the members of a group. */
  public IdentitySpec owners(String... names) {
    return with("owners", List.of(names));
  }

  private IdentitySpec with(String field, @Nullable Object value) {
    return new IdentitySpec(AccessJson.with(fields, field, value));
  }

  Map<String, @Nullable Object> fields() {
    return fields;
  }
}
