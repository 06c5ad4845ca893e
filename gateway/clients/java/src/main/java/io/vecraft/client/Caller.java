package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Who a key or token is, and what it may do.
 *
 * @param principal the name in the journal and the audit log
 * @param user {@code $user} in the filters of roles
 * @param groups {@code $groups}
 * @param tenant {@code $tenant}
 * @param rights what the grants give, within those of a key's owner or a token's issuer
 */
public record Caller(
    String principal,
    Optional<String> credentialId,
    Optional<String> user,
    List<String> groups,
    Optional<String> tenant,
    List<String> grants,
    List<Right> rights) {
  /**
   * Permissions that hold in one place.
   *
   * @param cluster whether they also hold for calls that name no collection
   * @param collections a name, or the beginning of names and a star
   * @param tenant absent for all tenants; the empty text for collections without tenancy
   * @param filterJson the filter of the role, with the caller's values
   */
  public record Right(
      String grant,
      List<String> permissions,
      boolean cluster,
      String collections,
      Optional<String> tenant,
      Optional<String> filterJson) {}

  static Caller of(Answer answer) {
    JsonNode body = answer.body();
    return new Caller(
        Answer.text(body, "principal"),
        text(body, "credential_id"),
        text(body, "user"),
        answer.list("groups", JsonNode::asText),
        text(body, "tenant"),
        answer.list("grants", JsonNode::asText),
        answer.list("rights", Caller::right));
  }

  private static Right right(JsonNode right) {
    List<String> permissions = new ArrayList<>();
    right.path("permissions").forEach(permission -> permissions.add(permission.asText()));
    return new Right(
        Answer.text(right, "grant"),
        List.copyOf(permissions),
        right.path("cluster").asBoolean(),
        Answer.text(right, "collections"),
        text(right, "tenant"),
        filter(right));
  }

  static Optional<String> text(JsonNode object, String field) {
    return Optional.ofNullable(object.path(field).textValue());
  }

  static Optional<String> filter(JsonNode object) {
    return Optional.ofNullable(object.get("filter")).map(JsonNode::toString);
  }
}
