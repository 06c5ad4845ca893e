package io.vecraft.edge.access;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.Access;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.edge.auth.Subject;
import io.vecraft.proto.journal.Credential;
import io.vecraft.proto.journal.Identity;
import java.util.Collection;

/** Keeps a database without a bootstrap key from losing its last administrator. */
public final class LastAdmin {
  private LastAdmin() {}

  /**
   * Refuses a draft after which no administrator can get in, now or when a key has expired.
   *
   * @throws VecraftException {@code conflict}
   */
  public static void check(Draft draft) {
    long now = draft.nowMs();
    long after = until(draft.directory(), draft.identities().values(), draft.keys().values(), now);
    if (after == Long.MAX_VALUE) {
      return;
    }
    long before =
        until(
            Directory.of(draft.before()),
            draft.before().identities().values(),
            Directory.keys(draft.before()).values(),
            now);
    if (after < before) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "this would leave no administrator"
              + (after > now ? " once a key has expired" : "")
              + ", and the gateway has no bootstrap key; first grant admin to another user with a"
              + " password or to a key without an expiry, or set --admin-key-file");
    }
  }

  /** Until when some caller has all rights. */
  private static long until(
      Directory directory, Collection<Identity> identities, Collection<Credential> keys, long now) {
    if (identities.stream().anyMatch(identity -> isAdmin(directory, identity))) {
      return Long.MAX_VALUE;
    }
    return keys.stream()
        .filter(key -> directory.accessOf(key).covers(Access.ALL))
        .mapToLong(key -> key.getExpiresMs() == 0 ? Long.MAX_VALUE : key.getExpiresMs())
        .reduce(now, Math::max);
  }

  private static boolean isAdmin(Directory directory, Identity identity) {
    return switch (identity.getKind()) {
      case USER ->
          !identity.getPasswordHash().isEmpty() && hasAll(directory, identity.getPrincipal());
      case SUBJECT -> hasAll(directory, identity.getPrincipal());
      default ->
          IdentityNames.isClaimedGroup(identity.getName())
              ? Access.of(identity.getGrantsList(), directory.roles(), Subject.NONE)
                  .covers(Access.ALL)
              : identity.getMembersList().stream()
                  .anyMatch(member -> IdentityNames.isSubject(member) && hasAll(directory, member));
    };
  }

  private static boolean hasAll(Directory directory, String principal) {
    return directory.accessOf(principal).covers(Access.ALL);
  }
}
