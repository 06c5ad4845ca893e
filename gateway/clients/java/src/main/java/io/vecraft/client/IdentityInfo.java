package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A user, a group, or the subject of an issuer.
 *
 * @param kind {@code user}, {@code group} or {@code subject}
 * @param principal the name of a user or subject in the journal and the audit log
 * @param groups that list it as a member
 * @param owners of a group, who may change its members
 * @param managedBy the Kubernetes resource that owns it
 */
public record IdentityInfo(
    String name,
    String kind,
    Optional<String> principal,
    List<String> grants,
    List<String> groups,
    List<String> members,
    List<String> owners,
    boolean hasPassword,
    boolean disabled,
    Instant created,
    Optional<String> managedBy) {
  static IdentityInfo of(JsonNode identity) {
    return new IdentityInfo(
        Answer.text(identity, "name"),
        Answer.text(identity, "kind"),
        AccessJson.text(identity, "principal"),
        AccessJson.texts(identity, "grants"),
        AccessJson.texts(identity, "groups"),
        AccessJson.texts(identity, "members"),
        AccessJson.texts(identity, "owners"),
        identity.path("has_password").asBoolean(),
        identity.path("disabled").asBoolean(),
        AccessJson.time(identity, "created"),
        AccessJson.text(identity, "managed_by"));
  }
}
