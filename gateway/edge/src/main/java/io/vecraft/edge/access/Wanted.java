package io.vecraft.edge.access;

import io.vecraft.proto.journal.Identity;
import java.util.List;
import java.util.Optional;

/** What requests ask for, from REST and gRPC alike. {@link Draft} checks it. */
public final class Wanted {
  private Wanted() {}

  /**
   * A custom role.
   *
   * @param readFilter JSON; empty for none
   */
  public record RoleSpec(String name, List<String> permissions, String readFilter) {}

  /** An identity. What is empty keeps its value. */
  public record IdentitySpec(
      String name,
      Optional<Identity.Kind> kind,
      Optional<List<String>> grants,
      Optional<List<String>> members,
      Optional<List<String>> owners,
      Optional<Boolean> disabled) {}

  /**
   * A key. What is empty keeps its value.
   *
   * @param expiresMs 0 for never
   * @param owner the name of a user or subject; the empty text for none
   */
  public record KeySpec(
      Optional<String> name,
      Optional<List<String>> grants,
      Optional<Long> expiresMs,
      Optional<String> owner) {}

  /** All roles and identities of one owner. What is empty has its default. */
  public record Document(
      List<RoleSpec> roles, List<IdentitySpec> identities, List<IdentitySpec> groups) {}
}
