package io.vecraft.journal.archive;

import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.proto.journal.AccessSnapshot;
import io.vecraft.proto.journal.Credential;
import io.vecraft.proto.journal.Identity;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PutCredential;
import io.vecraft.proto.journal.PutIdentity;
import io.vecraft.proto.journal.PutRole;
import io.vecraft.proto.journal.RaiseFeatureLevel;
import io.vecraft.proto.journal.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The roles, identities and keys of a restored database: those that exist both at its moment and at
 * a later one, as they are at the later one. So no revoked right, password or secret returns.
 *
 * <p>It also has the later roles that these are granted, and the subjects that were disabled since:
 * their tokens would be accepted again otherwise.
 */
final class RestoredAccess {
  private final AccessState kept;
  private final long lastOffset;
  private final List<Operation> added = new ArrayList<>();

  /**
   * Compares two states.
   *
   * @param lastOffset of SYSTEM at the moment
   */
  RestoredAccess(AccessState then, long lastOffset, AccessState later) {
    this.kept = kept(then, later);
    this.lastOffset = lastOffset;
    kept.roles().values().stream()
        .filter(role -> !then.roles().containsKey(role.getName()))
        .forEach(role -> added.add(put(role)));
    kept.identities().values().stream()
        .filter(identity -> !then.identities().containsKey(identity.getName()))
        .forEach(identity -> added.add(put(identity)));
    // These were plain keys at the moment.
    kept.credentials().values().stream()
        .filter(key -> !then.credentials().containsKey(key.getId()))
        .forEach(key -> added.add(put(key)));
    if (!added.isEmpty()) {
      var raise = RaiseFeatureLevel.newBuilder().setLevel(FeatureLevels.ACCESS);
      added.addFirst(Operation.newBuilder().setRaiseFeatureLevel(raise).build());
    }
  }

  /** Adds other operations that outrank the moment. */
  RestoredAccess with(List<Operation> operations) {
    added.addAll(operations);
    return this;
  }

  private static AccessState kept(AccessState then, AccessState later) {
    var kept = AccessSnapshot.newBuilder();
    var absent = new HashSet<String>();
    for (Identity identity : later.identities().values()) {
      boolean isBarred = identity.getKind() == Identity.Kind.SUBJECT && identity.getDisabled();
      if (isBarred || then.identities().containsKey(identity.getName())) {
        kept.addIdentities(identity);
      } else if (identity.getKind() == Identity.Kind.USER) {
        absent.add(identity.getPrincipal());
      }
    }
    for (Identity.Builder group : kept.getIdentitiesBuilderList()) {
      List<String> members = without(group.getMembersList(), absent);
      List<String> owners = without(group.getOwnersList(), absent);
      group.clearMembers().addAllMembers(members).clearOwners().addAllOwners(owners);
    }
    Set<String> principals =
        kept.getIdentitiesList().stream().map(Identity::getPrincipal).collect(Collectors.toSet());
    later.credentials().values().stream()
        .filter(key -> hasKey(then, key.getId()))
        .filter(key -> key.getOwner().isEmpty() || principals.contains(key.getOwner()))
        .forEach(kept::addCredentials);
    Set<String> granted = grantedRoles(kept.build());
    later.roles().values().stream()
        .filter(
            role -> then.roles().containsKey(role.getName()) || granted.contains(role.getName()))
        .forEach(kept::addRoles);
    return AccessState.restore(later.keys().values(), kept.build());
  }

  private static boolean hasKey(AccessState state, String id) {
    return state.keys().containsKey(id) || state.credentials().containsKey(id);
  }

  private static List<String> without(List<String> all, Set<String> absent) {
    return all.stream().filter(principal -> !absent.contains(principal)).toList();
  }

  private static Set<String> grantedRoles(AccessSnapshot access) {
    return Stream.concat(
            access.getIdentitiesList().stream().flatMap(each -> each.getGrantsList().stream()),
            access.getCredentialsList().stream().flatMap(key -> key.getGrantsList().stream()))
        .map(grant -> grant.split(":", 2)[0])
        .collect(Collectors.toSet());
  }

  /** An operation of SYSTEM as the restored database has it; empty if it has none. */
  Optional<Operation> of(Operation operation) {
    return switch (operation.getKindCase()) {
      case PUT_KEY -> ifKept(operation, operation.getPutKey().getKey().getId());
      case REVOKE_KEY -> ifKept(operation, operation.getRevokeKey().getKeyId());
      case PUT_ROLE ->
          Optional.ofNullable(kept.roles().get(operation.getPutRole().getRole().getName()))
              .map(RestoredAccess::put);
      case PUT_IDENTITY ->
          Optional.ofNullable(
                  kept.identities().get(operation.getPutIdentity().getIdentity().getName()))
              .map(RestoredAccess::put);
      case PUT_CREDENTIAL ->
          Optional.ofNullable(
                  kept.credentials().get(operation.getPutCredential().getCredential().getId()))
              .map(RestoredAccess::put);
      default -> Optional.of(operation);
    };
  }

  private Optional<Operation> ifKept(Operation operation, String keyId) {
    return kept.keys().containsKey(keyId) ? Optional.of(operation) : Optional.empty();
  }

  /** What the record of SYSTEM at an offset gets after its own operations. */
  List<Operation> addedAt(long offset) {
    return offset == lastOffset ? List.copyOf(added) : List.of();
  }

  private static Operation put(Role role) {
    return Operation.newBuilder().setPutRole(PutRole.newBuilder().setRole(role)).build();
  }

  private static Operation put(Identity identity) {
    return Operation.newBuilder()
        .setPutIdentity(PutIdentity.newBuilder().setIdentity(identity))
        .build();
  }

  private static Operation put(Credential key) {
    return Operation.newBuilder()
        .setPutCredential(PutCredential.newBuilder().setCredential(key))
        .build();
  }
}
