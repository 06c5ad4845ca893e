package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A named set of permissions.
 *
 * @param readFilter of the only records that it may read
 * @param managedBy the Kubernetes resource that owns it
 */
public record RoleInfo(
    String name,
    List<String> permissions,
    Optional<Map<String, @Nullable Object>> readFilter,
    boolean predefined,
    Optional<String> managedBy) {
  static RoleInfo of(JsonNode role) {
    return new RoleInfo(
        Answer.text(role, "name"),
        AccessJson.texts(role, "permissions"),
        role.has("read_filter")
            ? Optional.of(Json.map(role.path("read_filter")))
            : Optional.empty(),
        role.path("predefined").asBoolean(),
        AccessJson.text(role, "managed_by"));
  }
}
