package io.vecraft.edge.auth;

import static io.vecraft.edge.auth.Permission.ACCESS_READ;
import static io.vecraft.edge.auth.Permission.AUDIT_READ;
import static io.vecraft.edge.auth.Permission.CLUSTER_MANAGE;
import static io.vecraft.edge.auth.Permission.CLUSTER_READ;
import static io.vecraft.edge.auth.Permission.COLLECTION_READ;
import static io.vecraft.edge.auth.Permission.JOURNAL_READ;
import static io.vecraft.edge.auth.Permission.RECORDS_DELETE;
import static io.vecraft.edge.auth.Permission.RECORDS_HISTORY;
import static io.vecraft.edge.auth.Permission.RECORDS_READ;
import static io.vecraft.edge.auth.Permission.RECORDS_WRITE;

import com.google.common.collect.Sets;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A named set of permissions.
 *
 * @param readFilter of the only records that the role may read
 */
public record Role(String name, Set<Permission> permissions, Optional<ReadFilter> readFilter) {
  /** The form of a name. */
  public static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,62}");

  /** The roles that always exist. */
  public static final List<Role> PREDEFINED =
      List.of(
          of("read", RECORDS_READ, RECORDS_HISTORY, COLLECTION_READ, JOURNAL_READ, CLUSTER_READ),
          of(
              "write",
              RECORDS_READ,
              RECORDS_WRITE,
              RECORDS_DELETE,
              RECORDS_HISTORY,
              COLLECTION_READ,
              JOURNAL_READ,
              CLUSTER_READ),
          of("admin", Permission.values()),
          of("search", RECORDS_READ, COLLECTION_READ),
          of("auditor", RECORDS_HISTORY, COLLECTION_READ, AUDIT_READ, ACCESS_READ, CLUSTER_READ),
          of("operator", COLLECTION_READ, CLUSTER_READ, CLUSTER_MANAGE));

  /** Every other permission would reveal records or versions that a filter hides. */
  private static final Set<Permission> WITH_FILTER = Set.of(RECORDS_READ, COLLECTION_READ);

  public Role {
    permissions = Sets.immutableEnumSet(permissions);
  }

  private static Role of(String name, Permission... permissions) {
    return new Role(name, Set.of(permissions), Optional.empty());
  }

  /** Whether a predefined role has that name. */
  public static boolean isPredefined(String name) {
    return PREDEFINED.stream().anyMatch(role -> role.name.equals(name));
  }

  /**
   * A role that a user defines.
   *
   * @param readFilterJson empty for a role without a filter
   * @throws VecraftException {@code invalid_argument} about {@code name} or {@code permissions};
   *     {@code invalid_filter} about {@code read_filter}
   */
  public static Role custom(String name, List<String> permissions, String readFilterJson) {
    if (!NAME.matcher(name).matches()) {
      throw invalid("a role's name is 1 to 63 of a-z 0-9 - and begins with a letter", "name");
    }
    if (isPredefined(name)) {
      throw invalid("role " + name + " is predefined; choose another name", "name");
    }
    if (permissions.isEmpty()) {
      throw invalid("at least one permission is needed", "permissions");
    }
    Optional<ReadFilter> filter =
        readFilterJson.isEmpty() ? Optional.empty() : Optional.of(ReadFilter.parse(readFilterJson));
    var set = EnumSet.noneOf(Permission.class);
    for (int i = 0; i < permissions.size(); i++) {
      String field = "permissions[" + i + "]";
      Permission permission = Permission.of(permissions.get(i)).orElseThrow(() -> unknown(field));
      if (filter.isPresent() && !WITH_FILTER.contains(permission)) {
        throw invalid(
            "a role with a read_filter has only records.read and collection.read, not %s"
                .formatted(permission.text()),
            field);
      }
      set.add(permission);
    }
    if (filter.isPresent() && !set.contains(RECORDS_READ)) {
      throw invalid("a role with a read_filter needs records.read", "permissions");
    }
    return new Role(name, set, filter);
  }

  private static VecraftException unknown(String field) {
    String known =
        Arrays.stream(Permission.values()).map(Permission::text).collect(Collectors.joining(", "));
    return invalid("a permission is one of " + known, field);
  }

  private static VecraftException invalid(String reason, String field) {
    return new VecraftException(ErrorCode.INVALID_ARGUMENT, reason, field);
  }
}
