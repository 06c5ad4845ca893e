package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * The answer to an {@link AccessCheck}.
 *
 * @param permission that the operation needs; absent if every caller may
 * @param grant which allows it
 * @param tenant that the call would act as
 * @param filterJson the filters of the roles, joined
 * @param reason of a refusal
 */
public record AccessDecision(
    boolean allowed,
    Optional<String> permission,
    Optional<String> grant,
    Optional<String> tenant,
    Optional<String> filterJson,
    Optional<String> reason) {

  static AccessDecision of(Answer answer) {
    JsonNode body = answer.body();
    if (!body.path("allowed").isBoolean()) {
      throw new IllegalStateException("no allowed");
    }
    return new AccessDecision(
        body.path("allowed").booleanValue(),
        Caller.text(body, "permission"),
        Caller.text(body, "grant"),
        Caller.text(body, "tenant"),
        Caller.filter(body),
        Caller.text(body, "reason"));
  }
}
