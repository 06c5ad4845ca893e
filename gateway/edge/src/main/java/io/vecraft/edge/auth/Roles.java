package io.vecraft.edge.auth;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The roles that grants can name: the predefined ones, and those of a catalog. Immutable. */
public final class Roles {
  /** Without custom roles. */
  public static final Roles PREDEFINED = of(List.of());

  private final Map<String, Role> byName = new HashMap<>();

  private Roles() {}

  /** The predefined roles and these. */
  public static Roles of(Collection<Role> custom) {
    var roles = new Roles();
    custom.forEach(role -> roles.byName.put(role.name(), role));
    Role.PREDEFINED.forEach(role -> roles.byName.put(role.name(), role));
    return roles;
  }

  public Optional<Role> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * The role of a grant that is being given.
   *
   * @throws VecraftException {@code invalid_argument} about {@code field} if it does not exist, or
   *     if the grant would allow nothing
   */
  public Role require(Grant grant, String field) {
    Role role = byName.get(grant.role());
    if (role == null) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "role %s does not exist; create it first, or use one of %s"
              .formatted(
                  grant.role(),
                  String.join(", ", Role.PREDEFINED.stream().map(Role::name).toList())),
          field);
    }
    if (role.permissions().stream().noneMatch(grant::gives)) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "role %s has no permission on a %s, so this grant would allow nothing"
              .formatted(grant.role(), grant.tenant().isPresent() ? "tenant" : "collection"),
          field);
    }
    return role;
  }
}
