package io.vecraft.journal.catalog;

import com.google.common.collect.ImmutableSortedMap;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.AccessSnapshot;
import io.vecraft.proto.journal.ApiKey;
import io.vecraft.proto.journal.Credential;
import io.vecraft.proto.journal.Identity;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Role;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The roles, identities and keys of a {@link Catalog}. Immutable. A catalog keeps the same instance
 * until one of them changes, so what is derived from it can be kept that long.
 *
 * @param stamp of the last change since the feature level of access control; 0 before the first
 * @param keys by id: those that every release reads
 * @param credentials by id: keys with an expiry, an owner, a second secret or a newer kind of grant
 */
public record AccessState(
    long stamp,
    SortedMap<String, Role> roles,
    SortedMap<String, Identity> identities,
    SortedMap<String, ApiKey> keys,
    SortedMap<String, Credential> credentials) {

  public static final AccessState EMPTY =
      new AccessState(
          0,
          ImmutableSortedMap.of(),
          ImmutableSortedMap.of(),
          ImmutableSortedMap.of(),
          ImmutableSortedMap.of());

  /** The state that was stored. */
  public static AccessState restore(Collection<ApiKey> keys, AccessSnapshot stored) {
    return new AccessState(
        stored.getStamp(),
        index(stored.getRolesList(), Role::getName),
        index(stored.getIdentitiesList(), Identity::getName),
        index(keys, ApiKey::getId),
        index(stored.getCredentialsList(), Credential::getId));
  }

  /** Everything but the {@link #keys}, which earlier releases store by themselves. */
  public AccessSnapshot snapshot() {
    return AccessSnapshot.newBuilder()
        .setStamp(stamp)
        .addAllRoles(roles.values())
        .addAllIdentities(identities.values())
        .addAllCredentials(credentials.values())
        .build();
  }

  /**
   * The state after an operation that changes it.
   *
   * @param at the stamp of the new state
   * @throws VecraftException {@code not_found} for the revocation of an unknown plain key
   */
  public AccessState apply(Operation operation, long at) {
    return switch (operation.getKindCase()) {
      case PUT_ROLE -> {
        Role role = operation.getPutRole().getRole();
        yield new AccessState(at, with(roles, role.getName(), role), identities, keys, credentials);
      }
      case DELETE_ROLE ->
          new AccessState(
              at,
              without(roles, operation.getDeleteRole().getName()),
              identities,
              keys,
              credentials);
      case PUT_IDENTITY -> {
        Identity identity = operation.getPutIdentity().getIdentity();
        yield new AccessState(
            at, roles, with(identities, identity.getName(), identity), keys, credentials);
      }
      case DELETE_IDENTITY ->
          new AccessState(
              at,
              roles,
              without(identities, operation.getDeleteIdentity().getName()),
              keys,
              credentials);
      case PUT_KEY -> {
        ApiKey key = operation.getPutKey().getKey();
        yield new AccessState(at, roles, identities, with(keys, key.getId(), key), credentials);
      }
      case REVOKE_KEY -> {
        String id = operation.getRevokeKey().getKeyId();
        if (!keys.containsKey(id)) {
          throw new VecraftException(ErrorCode.NOT_FOUND, "no key " + id, "key");
        }
        yield new AccessState(at, roles, identities, without(keys, id), credentials);
      }
      case PUT_CREDENTIAL -> {
        Credential key = operation.getPutCredential().getCredential();
        yield new AccessState(at, roles, identities, keys, with(credentials, key.getId(), key));
      }
      case REVOKE_CREDENTIAL ->
          new AccessState(
              at,
              roles,
              identities,
              keys,
              without(credentials, operation.getRevokeCredential().getId()));
      default -> throw new IllegalArgumentException(operation.getKindCase() + " changes no access");
    };
  }

  private static <T> SortedMap<String, T> index(Collection<T> all, Function<T, String> name) {
    var byName = new TreeMap<String, T>();
    all.forEach(each -> byName.put(name.apply(each), each));
    return ImmutableSortedMap.copyOfSorted(byName);
  }

  private static <T> SortedMap<String, T> with(SortedMap<String, T> map, String name, T value) {
    var next = new TreeMap<>(map);
    next.put(name, value);
    return ImmutableSortedMap.copyOfSorted(next);
  }

  private static <T> SortedMap<String, T> without(SortedMap<String, T> map, String name) {
    var next = new TreeMap<>(map);
    next.remove(name);
    return ImmutableSortedMap.copyOfSorted(next);
  }

  /** Without the hashes of passwords and keys. */
  @Override
  public String toString() {
    return "AccessState[" + stamp + "]";
  }
}
