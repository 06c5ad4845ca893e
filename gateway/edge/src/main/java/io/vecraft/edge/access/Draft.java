package io.vecraft.edge.access;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.access.Wanted.IdentitySpec;
import io.vecraft.edge.access.Wanted.KeySpec;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.Grant;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.auth.ReadFilter;
import io.vecraft.edge.auth.Secret;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.proto.journal.Credential;
import io.vecraft.proto.journal.Identity;
import io.vecraft.proto.journal.Identity.Kind;
import io.vecraft.proto.journal.Role;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Roles, identities and keys while one request edits them. An edit checks its own values; {@link
 * HandOut} checks the result against the caller's rights. For one thread.
 */
public final class Draft {
  public static final int GRANTS_MAX = 256;
  public static final int MEMBERS_MAX = 1_000;
  public static final int ROLES_MAX = 1_000;
  public static final int IDENTITIES_MAX = 10_000;
  public static final int NAME_CHARS_MAX = 128;
  private static final int FILTER_CHARS_MAX = 16 << 10;

  private final AccessState before;
  private final String manager;
  private final long nowMs;
  private final SortedMap<String, Role> roles;
  private final SortedMap<String, Identity> identities;
  private final SortedMap<String, Credential> keys;

  /**
   * A copy of a state.
   *
   * @param manager the resource on whose behalf it is edited; empty for the API
   */
  public Draft(AccessState before, String manager, long nowMs) {
    this.before = before;
    this.manager = manager;
    this.nowMs = nowMs;
    this.roles = new TreeMap<>(before.roles());
    this.identities = new TreeMap<>(before.identities());
    this.keys = Directory.keys(before);
  }

  AccessState before() {
    return before;
  }

  String manager() {
    return manager;
  }

  long nowMs() {
    return nowMs;
  }

  SortedMap<String, Role> roles() {
    return roles;
  }

  SortedMap<String, Identity> identities() {
    return identities;
  }

  SortedMap<String, Credential> keys() {
    return keys;
  }

  /** The rights as the edits so far leave them. */
  Directory directory() {
    return new Directory(roles.values(), identities);
  }

  /** What the edits have changed. */
  public List<Change> changes() {
    return Changes.of(this);
  }

  public void putRole(RoleSpec wanted) {
    if (wanted.readFilter().length() > FILTER_CHARS_MAX) {
      throw overLimit("characters of a role's filter", FILTER_CHARS_MAX, "read_filter");
    }
    var checked =
        io.vecraft.edge.auth.Role.custom(wanted.name(), wanted.permissions(), wanted.readFilter());
    Role old = roles.get(wanted.name());
    if (old != null) {
      requireManager("role " + old.getName(), old.getManagedBy());
    } else if (roles.size() >= ROLES_MAX) {
      throw overLimit("custom roles", ROLES_MAX, "name");
    }
    roles.put(
        wanted.name(),
        Role.newBuilder()
            .setName(wanted.name())
            .addAllPermissions(checked.permissions().stream().map(Permission::text).toList())
            .setReadFilter(checked.readFilter().map(ReadFilter::json).orElse(""))
            .setManagedBy(manager)
            .build());
  }

  public void deleteRole(String name) {
    if (io.vecraft.edge.auth.Role.isPredefined(name)) {
      throw invalid("role " + name + " is predefined and cannot be deleted", "name");
    }
    Role old = roles.get(name);
    if (old == null) {
      throw notFound("role", name, "name");
    }
    requireManager("role " + name, old.getManagedBy());
    roles.remove(name);
  }

  /** Creates an identity, or changes the fields that are given. */
  public void putIdentity(IdentitySpec wanted) {
    Identity old = identities.get(wanted.name());
    if (old != null && wanted.kind().filter(kind -> kind != old.getKind()).isPresent()) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "%s is a %s; users and groups share their names"
              .formatted(old.getName(), IdentityNames.text(old.getKind())),
          "kind");
    }
    Identity.Builder next = old == null ? newIdentity(wanted) : old.toBuilder();
    wanted.grants().ifPresent(grants -> next.clearGrants().addAllGrants(grants(grants)));
    wanted.members().ifPresent(m -> next.clearMembers().addAllMembers(listed(next, m, "members")));
    wanted.owners().ifPresent(o -> next.clearOwners().addAllOwners(listed(next, o, "owners")));
    wanted.disabled().ifPresent(disabled -> disable(next, disabled));
    put(next.build());
  }

  private Identity.Builder newIdentity(IdentitySpec wanted) {
    String name = wanted.name();
    Kind kind =
        wanted
            .kind()
            .or(() -> Optional.of(Kind.SUBJECT).filter(_ -> IdentityNames.isSubject(name)))
            .or(() -> Optional.of(Kind.GROUP).filter(_ -> IdentityNames.isClaimedGroup(name)))
            .orElseThrow(() ->
                new VecraftException(
                    ErrorCode.NOT_FOUND,
                    "no identity " + shown(name) + "; to create it, give its kind: user or group",
                    "kind"));
    IdentityNames.check(name, kind);
    if (identities.size() >= IDENTITIES_MAX) {
      throw overLimit("identities", IDENTITIES_MAX, "name");
    }
    Identity.Builder identity =
        Identity.newBuilder().setName(name).setKind(kind).setCreatedMs(nowMs).setManagedBy(manager);
    return switch (kind) {
      case USER ->
          identity.setPrincipal("u:" + Secret.randomId()).setSessionEpoch(Secret.randomId());
      case SUBJECT -> identity.setPrincipal(name);
      default -> identity;
    };
  }

  private static void disable(Identity.Builder identity, boolean disabled) {
    if (disabled && identity.getKind() == Kind.GROUP) {
      throw invalid("a group cannot be disabled; remove its grants", "disabled");
    }
    if (disabled && !identity.getDisabled() && identity.getKind() == Kind.USER) {
      // Its sessions must not return when it is enabled again.
      identity.setSessionEpoch(Secret.randomId());
    }
    identity.setDisabled(disabled);
  }

  private void put(Identity identity) {
    Identity old = identities.put(identity.getName(), identity);
    if (old != null && !old.equals(identity)) {
      requireManager(old);
    }
  }

  /** The principals of members or owners, in order. */
  private List<String> listed(Identity.Builder group, List<String> names, String field) {
    if (!names.isEmpty()) {
      requireMembers(group.getName(), group.getKind(), field);
    }
    var principals = new TreeSet<String>();
    for (int i = 0; i < names.size(); i++) {
      principals.add(principal(names.get(i), ErrorCode.INVALID_ARGUMENT, field + "[" + i + "]"));
    }
    if (principals.size() > MEMBERS_MAX) {
      throw overLimit(field + " of a group", MEMBERS_MAX, field);
    }
    return List.copyOf(principals);
  }

  private static void requireMembers(String name, Kind kind, String field) {
    if (kind != Kind.GROUP) {
      throw invalid(name + " is a " + IdentityNames.text(kind) + ", not a group", field);
    }
    if (IdentityNames.isClaimedGroup(name)) {
      throw invalid("the members of " + name + " are those that its issuer's tokens claim", field);
    }
  }

  /** A subject needs no identity to be a member. */
  private String principal(String name, ErrorCode ifMissing, String field) {
    Identity identity = identities.get(name);
    if (identity != null && identity.getKind() == Kind.GROUP) {
      throw invalid(name + " is a group; only a user or a subject can stand here", field);
    }
    if (identity == null && !IdentityNames.isSubject(name)) {
      throw new VecraftException(ifMissing, "no user " + shown(name), field);
    }
    return identity == null ? name : identity.getPrincipal();
  }

  /** Adds or removes a member; a repetition changes nothing. */
  public void setMember(String name, String member, boolean wanted) {
    Identity group = require(name, "group");
    requireMembers(name, group.getKind(), "group");
    var members = new TreeSet<>(group.getMembersList());
    String principal = principal(member, ErrorCode.NOT_FOUND, "member");
    if (wanted) {
      members.add(principal);
    } else {
      members.remove(principal);
    }
    if (members.size() > MEMBERS_MAX) {
      throw overLimit("members of a group", MEMBERS_MAX, "member");
    }
    put(group.toBuilder().clearMembers().addAllMembers(members).build());
  }

  /** Sets a password and ends the user's sessions. No document holds one, so none owns it. */
  public void setPassword(String name, String hash) {
    Identity user = require(name, "user");
    if (user.getKind() != Kind.USER) {
      throw invalid("only a user has a password, and " + name + " is none", "password");
    }
    identities.put(
        name, user.toBuilder().setPasswordHash(hash).setSessionEpoch(Secret.randomId()).build());
  }

  /** The identity of that name, or {@code not_found}. */
  public Identity require(String name, String noun) {
    Identity identity = identities.get(name);
    if (identity == null) {
      throw notFound(noun, name, "name");
    }
    return identity;
  }

  /** Deletes an identity and the keys that it owns, and takes it out of all groups. */
  public void deleteIdentity(String name) {
    Identity gone = require(name, "identity");
    removeIdentity(gone);
    leaveGroups(gone.getPrincipal());
  }

  void removeIdentity(Identity gone) {
    requireManager(gone);
    identities.remove(gone.getName());
    if (gone.getKind() != Kind.GROUP) {
      keys.values().removeIf(key -> key.getOwner().equals(gone.getPrincipal()));
    }
  }

  void leaveGroups(String principal) {
    identities.replaceAll((_, group) ->
        group.getMembersList().contains(principal) || group.getOwnersList().contains(principal)
            ? group.toBuilder()
                .clearMembers()
                .addAllMembers(without(group.getMembersList(), principal))
                .clearOwners()
                .addAllOwners(without(group.getOwnersList(), principal))
                .build()
            : group);
  }

  private static List<String> without(List<String> all, String one) {
    return all.stream().filter(each -> !each.equals(one)).toList();
  }

  public void createKey(Secret secret, KeySpec wanted) {
    if (keys.get(secret.id()) != null) {
      throw new VecraftException(
          ErrorCode.CONFLICT, "another key has the id " + secret.id(), "key");
    }
    Credential.Builder key =
        Credential.newBuilder().setId(secret.id()).setSha256(secret.sha256()).setCreatedMs(nowMs);
    putKey(key, wanted);
  }

  public void changeKey(String id, KeySpec wanted) {
    putKey(requireKey(id).toBuilder(), wanted);
  }

  private void putKey(Credential.Builder key, KeySpec wanted) {
    wanted.name().ifPresent(key::setName);
    if (key.getName().isBlank() || key.getName().length() > NAME_CHARS_MAX) {
      throw invalid("a name of 1 to " + NAME_CHARS_MAX + " characters is needed", "name");
    }
    wanted.grants().ifPresent(grants -> key.clearGrants().addAllGrants(checked(grants)));
    if (key.getGrantsCount() == 0) {
      throw invalid("at least one grant is needed", "grants");
    }
    long expiresMs = wanted.expiresMs().orElse(key.getExpiresMs());
    if (expiresMs != key.getExpiresMs() && expiresMs != 0 && expiresMs <= nowMs) {
      throw invalid(Instant.ofEpochMilli(expiresMs) + " is not in the future", "expires");
    }
    wanted.owner().ifPresent(name -> key.setOwner(name.isEmpty() ? "" : owner(name)));
    keys.put(key.getId(), key.setExpiresMs(expiresMs).build());
  }

  private String owner(String name) {
    if (!identities.containsKey(name)) {
      throw invalid("no user or subject " + shown(name) + "; create it first", "owner");
    }
    return principal(name, ErrorCode.INVALID_ARGUMENT, "owner");
  }

  /**
   * Gives a key another secret. It has at most two, so one of those that it has ends at once.
   *
   * @param keepPrevious whether the older one continues, because the newer one was lost
   */
  public void rotateKey(Secret secret, long overlapMs, boolean keepPrevious) {
    Credential old = requireKey(secret.id());
    if (old.getExpiresMs() != 0 && old.getExpiresMs() <= nowMs) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "key " + old.getId() + " has expired; set a later expiry first",
          "key");
    }
    boolean older = keepPrevious && old.getPreviousExpiresMs() > nowMs;
    keys.put(
        old.getId(),
        old.toBuilder()
            .setSha256(secret.sha256())
            .setPreviousSha256(older ? old.getPreviousSha256() : old.getSha256())
            // With any time at all, a gateway whose clock lags would still accept the old secret.
            .setPreviousExpiresMs(overlapMs == 0 ? 0 : nowMs + overlapMs)
            .setRotatedMs(nowMs)
            .build());
  }

  public void revokeKey(String id) {
    keys.remove(requireKey(id).getId());
  }

  private Credential requireKey(String id) {
    Credential key = keys.get(id);
    if (key == null) {
      // A whole key may have been given for its id, and must not be repeated.
      throw new VecraftException(
          ErrorCode.NOT_FOUND, id.startsWith("vk_") ? "no key has this id" : "no key " + id, "key");
    }
    return key;
  }

  private static List<String> grants(List<String> given) {
    if (given.size() > GRANTS_MAX) {
      throw invalid("at most " + GRANTS_MAX + " grants", "grants");
    }
    return checked(given).stream().distinct().toList();
  }

  /** It does not count them: releases take any number for a key over gRPC. */
  private static List<String> checked(List<String> grants) {
    var unused = Grant.parse(grants);
    return grants;
  }

  void requireManager(Identity identity) {
    String subject = IdentityNames.text(identity.getKind()) + " " + identity.getName();
    requireManager(subject, identity.getManagedBy());
  }

  private void requireManager(String subject, String managedBy) {
    if (!managedBy.equals(manager)) {
      throw new VecraftException(
          ErrorCode.ACCESS_OWNED,
          managedBy.isEmpty()
              ? subject + " was created through the API; delete it there, or choose another name"
              : subject + " is managed by " + managedBy + "; change it there",
          "name");
    }
  }

  /** An error about a name that does not exist. */
  public static VecraftException notFound(String noun, String name, String field) {
    return new VecraftException(ErrorCode.NOT_FOUND, "no " + noun + " " + shown(name), field);
  }

  private static String shown(String name) {
    return name.length() > NAME_CHARS_MAX ? name.substring(0, NAME_CHARS_MAX) + "..." : name;
  }

  private static VecraftException overLimit(String what, int limit, String field) {
    return new VecraftException(
        ErrorCode.LIMIT_EXCEEDED, "there can be at most " + limit + " " + what, field);
  }

  static VecraftException invalid(String reason, String field) {
    return new VecraftException(ErrorCode.INVALID_ARGUMENT, reason, field);
  }
}
