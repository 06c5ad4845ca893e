package io.vecraft.edge.auth;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.Allowance;
import io.vecraft.journal.api.Tenants;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a caller may do: for each permission the {@link Right}s that its grants give. Making one
 * parses filters, so a verifier keeps it with its credential. Immutable.
 */
public final class Access {
  private static final Logger LOG = LoggerFactory.getLogger(Access.class);

  private static final Warning GROUPS_MISSING =
      new Warning(
          "groups_missing",
          "groups",
          "the token lists no groups, because its user has more than the provider puts into one;"
              + " let the provider list only the groups of this application");

  /** Everything. */
  public static final Access ALL = of(List.of("admin"), Roles.PREDEFINED, Subject.NONE);

  /** Nothing. */
  public static final Access NONE = of(List.of(), Roles.PREDEFINED, Subject.NONE);

  private final List<String> grants;
  private final Subject subject;
  private final Optional<Warning> warning;
  private final Map<Permission, Rights> rights = new EnumMap<>(Permission.class);
  private final Optional<String> onlyTenant;

  private Access(List<String> grants, Subject subject, Function<Permission, Rights> rights) {
    this(grants, subject, Optional.empty(), rights);
  }

  private Access(
      List<String> grants,
      Subject subject,
      Optional<Warning> warning,
      Function<Permission, Rights> rights) {
    this.warning = warning;
    this.grants = grants;
    this.subject = subject;
    for (Permission permission : Permission.values()) {
      this.rights.put(permission, rights.apply(permission));
    }
    List<String> tenants =
        this.rights.values().stream()
            .flatMap(held -> held.all().stream())
            .map(right -> right.records().tenant())
            .distinct()
            .filter(Tenants::isName)
            .toList();
    this.onlyTenant = tenants.size() == 1 ? Optional.of(tenants.getFirst()) : Optional.empty();
  }

  /**
   * The union of grants. One whose role does not exist allows nothing. A subject with a tenant
   * keeps only permissions on records and descriptions: as that tenant, and in collections without
   * tenancy only through a role's filter that names it.
   *
   * @throws VecraftException {@code invalid_argument} about {@code grants[i]} if it is malformed
   */
  public static Access of(List<String> grants, Roles roles, Subject subject) {
    return unconfined(grants, roles, subject).confined(List.of(), Optional.empty());
  }

  /** As {@link #of}, within what the issuer of a token may give, and with what it shares. */
  static Access of(List<String> grants, Roles roles, Subject subject, SignedTokens.Claims token) {
    // The filter that opens a collection may come from either side, so both are joined first.
    return unconfined(grants, roles, subject)
        .and(unconfined(token.mostGrants(), roles, subject))
        .confined(
            token.sharedCollections(),
            token.lacksGroups() ? Optional.of(GROUPS_MISSING) : Optional.empty());
  }

  private static Access unconfined(List<String> grants, Roles roles, Subject subject) {
    var given = new EnumMap<Permission, List<Right>>(Permission.class);
    for (Grant grant : Grant.parse(grants)) {
      roles.find(grant.role()).ifPresent(role -> add(given, grant, role, subject));
    }
    return new Access(
        grants.stream().distinct().toList(),
        subject,
        p -> new Rights(given.getOrDefault(p, List.of())));
  }

  private static void add(
      Map<Permission, List<Right>> given, Grant grant, Role role, Subject subject) {
    Optional<ReadFilter.Bound> filter;
    try {
      filter = role.readFilter().map(template -> template.bind(subject));
    } catch (VecraftException e) {
      LOG.warn("grant {} allows a caller nothing: {}", grant, e.reason());
      return;
    }
    Right right =
        Right.of(grant.allowance(), filter, grant.collections().isEmpty(), grant.toString());
    role.permissions().stream()
        .filter(grant::gives)
        .forEach(
            permission -> given.computeIfAbsent(permission, _ -> new ArrayList<>()).add(right));
  }

  private Access confined(List<String> shared, Optional<Warning> warning) {
    return new Access(grants, subject, warning, p -> confined(p, shared));
  }

  private Rights confined(Permission permission, List<String> shared) {
    Rights held = of(permission);
    if (subject.tenant().isEmpty()) {
      return held;
    }
    if (!permission.isOnTenants()) {
      return Rights.NONE;
    }
    var most = new ArrayList<Right>();
    shared.forEach(pattern -> most.add(limit(pattern, Allowance.NO_TENANT)));
    // A claim is any text, and must not be read as the mark for all tenants.
    subject
        .tenant()
        .filter(Tenants::isName)
        .ifPresent(tenant -> most.add(limit(Allowance.EVERY_COLLECTION, tenant)));
    var withoutTenancy = List.of(limit(Allowance.EVERY_COLLECTION, Allowance.NO_TENANT));
    return held.and(new Rights(most)).or(held.naming(subject).and(new Rights(withoutTenancy)));
  }

  private static Right limit(String collections, String tenant) {
    return new Right(new Allowance(collections, tenant, Optional.empty()), "", false, "");
  }

  /**
   * What both allow, as a key and its owner, or a token and the most that its issuer may give. The
   * result has the grants and the subject of this one.
   */
  public Access and(Access most) {
    return new Access(grants, subject, p -> of(p).and(most.of(p)));
  }

  /** As they were given; {@link #rights} has what is left of them. */
  public List<String> grants() {
    return grants;
  }

  public Subject subject() {
    return subject;
  }

  /** Why the caller may have fewer rights than it expects. */
  public List<Warning> warnings() {
    return warning.stream().toList();
  }

  /** The tenant that its rights name, if they name exactly one. */
  public Optional<String> onlyTenant() {
    return onlyTenant;
  }

  /** Where the caller has a permission. */
  public List<Right> rights(Permission permission) {
    return of(permission).all();
  }

  /** All rights in the order of their permissions, each with those that it holds for. */
  public Map<Right, List<Permission>> permissionsByRight() {
    var all = new LinkedHashMap<Right, List<Permission>>();
    rights.forEach((permission, held) ->
        held.all().forEach(r -> all.computeIfAbsent(r, _ -> new ArrayList<>()).add(permission)));
    return all;
  }

  Rights of(Permission permission) {
    return rights.getOrDefault(permission, Rights.NONE);
  }

  /** Whether the caller has a permission on the whole cluster. */
  public boolean allows(Permission permission) {
    return of(permission).onCluster().isPresent();
  }

  /**
   * Whether the caller may read every record of a tenant, with no filter.
   *
   * @param tenant a name, or one of the marks of {@link Allowance}
   */
  public boolean readsAllOf(String collection, String tenant) {
    return !of(Permission.RECORDS_READ).unfiltered().on(collection, tenant).isEmpty();
  }

  /** Whether this may give all that the other has. A filter is covered by none or an equal one. */
  public boolean covers(Access other) {
    return lacking(other).isEmpty();
  }

  private Optional<Permission> lacking(Access other) {
    return rights.keySet().stream().filter(p -> !mayGive(p, other.of(p))).findFirst();
  }

  /**
   * Before {@code records.erase} existed, all other permissions on a collection equalled {@code
   * admin} on it. A caller that has them still hands that out.
   */
  private boolean mayGive(Permission permission, Rights wanted) {
    return of(permission).covers(wanted)
        || (permission == Permission.RECORDS_ERASE
            && rights.keySet().stream()
                .filter(other -> other != permission && other.isOnCollections())
                .allMatch(other -> of(other).covers(wanted)));
  }

  /**
   * Checks grants that the caller gives to a key, a user or a group, also by adding a member. A
   * role with a filter needs the right to read without one, as the receiver has other values.
   *
   * @throws VecraftException {@code invalid_argument} or {@code permission_denied}, about {@code
   *     grants[i]}
   */
  public void requireMayGive(List<String> given, Roles roles) {
    requireCovers(
        given,
        roles,
        grant -> {
          var unfiltered = new Right(grant.allowance(), "", grant.collections().isEmpty(), "");
          Role role = roles.find(grant.role()).orElseThrow();
          return new Access(
              List.of(),
              Subject.NONE,
              p ->
                  role.permissions().contains(p) && grant.gives(p)
                      ? new Rights(List.of(unfiltered))
                      : Rights.NONE);
        });
  }

  /**
   * Checks the grants of a token that the caller makes for itself.
   *
   * @throws VecraftException as {@link #requireMayGive}
   */
  public void requireHas(List<String> wanted, Roles roles) {
    requireCovers(wanted, roles, grant -> of(List.of(grant.toString()), roles, subject));
  }

  private void requireCovers(List<String> texts, Roles roles, Function<Grant, Access> access) {
    List<Grant> parsed = Grant.parse(texts);
    for (int i = 0; i < parsed.size(); i++) {
      String field = "grants[" + i + "]";
      Grant grant = parsed.get(i);
      var unused = roles.require(grant, field);
      Optional<Permission> lacking = lacking(access.apply(grant));
      if (lacking.isPresent()) {
        throw new VecraftException(
            ErrorCode.PERMISSION_DENIED,
            "the caller cannot give %s: it lacks the permission %s on a part of what that covers"
                .formatted(grant, lacking.get().text()),
            field);
      }
    }
  }

  /**
   * Checks a role that the caller creates or changes. Any grant may name it, so the caller needs
   * its permissions everywhere.
   *
   * @throws VecraftException {@code permission_denied}
   */
  public void requireMayDefine(Role role) {
    for (Permission permission : role.permissions()) {
      if (!allows(permission)) {
        throw new VecraftException(
            ErrorCode.PERMISSION_DENIED,
            "the caller cannot define role %s: it lacks the permission %s on the cluster"
                .formatted(role.name(), permission.text()),
            "permissions");
      }
    }
  }

  @Override
  public String toString() {
    return "Access" + grants;
  }

  /** Whether it may erase the records of a tenant; with the empty name, all of the collection. */
  public boolean mayErase(String collection, String tenant) {
    return !of(Permission.RECORDS_ERASE).on(collection, tenant).isEmpty();
  }
}
