package io.vecraft.edge.access;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.Access;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.Grant;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.edge.auth.Principal;
import io.vecraft.proto.journal.Credential;
import io.vecraft.proto.journal.Identity;
import io.vecraft.proto.journal.Identity.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a draft gives no right that its caller lacks. Rights are given by more than grants:
 *
 * <ul>
 *   <li>a role that changes gives its permissions to all who hold it
 *   <li>a new member gets the grants of the group, and its name in {@code $groups}
 *   <li>a new owner of a group may give those to everybody
 *   <li>a password, or enabling a user, gives all that the user has or may give
 *   <li>a new secret, a later expiry or another owner gives the grants of a key again
 * </ul>
 *
 * Taking rights away needs none of them. It checks the result and not the edits, so every way to a
 * change meets the same rules.
 */
public final class HandOut {
  /** Covers whatever a filter can show. */
  private static final List<String> ALL_RECORDS = List.of("search");

  private final Draft draft;
  private final Principal giver;
  private final Directory after;
  private final Set<String> rolesByGroups;

  private HandOut(Draft draft, Principal giver) {
    this.draft = draft;
    this.giver = giver;
    this.after = draft.directory();
    this.rolesByGroups =
        draft.roles().values().stream()
            .filter(role -> role.getReadFilter().contains("\"$groups\""))
            .map(role -> role.getName())
            .collect(Collectors.toSet());
  }

  /**
   * Checks a draft.
   *
   * @throws VecraftException {@code permission_denied}; {@code invalid_argument} for a grant of a
   *     role that does not exist; {@code conflict} for a role that is deleted while it is granted
   */
  public static void check(Draft draft, Principal giver) {
    var handOut = new HandOut(draft, giver);
    handOut.checkRoles();
    handOut.checkIdentities();
    handOut.checkKeys();
  }

  /** Whether a caller may change the members of a group without any permission. */
  public static boolean isOwner(Principal caller, Identity group) {
    return caller.proof().isOfIdentity() && group.getOwnersList().contains(caller.name());
  }

  private void checkRoles() {
    draft
        .roles()
        .forEach((name, role) -> {
          if (!role.equals(draft.before().roles().get(name))) {
            giver.access().requireMayDefine(after.roles().find(name).orElseThrow());
          }
        });
    for (String name : draft.before().roles().keySet()) {
      if (!draft.roles().containsKey(name)) {
        draft.identities().values().forEach(i -> requireUnused(name, i.getGrantsList(), title(i)));
        draft.keys().forEach((id, key) -> requireUnused(name, key.getGrantsList(), "key " + id));
      }
    }
  }

  private static void requireUnused(String role, List<String> grants, String holder) {
    if (Grant.parse(grants).stream().anyMatch(grant -> grant.role().equals(role))) {
      throw new VecraftException(
          ErrorCode.CONFLICT,
          "role %s is granted to %s; remove that grant first".formatted(role, holder),
          "name");
    }
  }

  private void checkIdentities() {
    Map<String, Identity> before = draft.before().identities();
    draft
        .identities()
        .forEach((name, now) -> {
          Identity old = before.getOrDefault(name, Identity.getDefaultInstance());
          if (!now.equals(old)) {
            checkNewGrants(old.getGrantsList(), now.getGrantsList(), title(now));
            checkMembers(old, now);
            checkEntry(old, now);
          }
        });
    for (Identity old : before.values()) {
      boolean deleted = !draft.identities().containsKey(old.getName());
      if (deleted && old.getKind() == Kind.SUBJECT && old.getDisabled()) {
        checkEnabled(old);
      }
    }
  }

  private void checkNewGrants(List<String> old, List<String> now, String holder) {
    for (int i = 0; i < now.size(); i++) {
      if (!old.contains(now.get(i))) {
        try {
          giver.access().requireMayGive(List.of(now.get(i)), after.roles());
        } catch (VecraftException e) {
          String reason = holder.isEmpty() ? e.reason() : holder + ": " + e.reason();
          throw new VecraftException(e.code(), reason, "grants[" + i + "]");
        }
      }
    }
  }

  private void checkMembers(Identity old, Identity group) {
    if (!old.getOwnersList().containsAll(group.getOwnersList())) {
      require(ofOwner(group), "a new owner of " + title(group));
    }
    if (isOwner(giver, old)) {
      return;
    }
    Set<String> known = Set.copyOf(old.getMembersList());
    List<String> added = group.getMembersList().stream().filter(m -> !known.contains(m)).toList();
    if (!added.isEmpty()) {
      String what = "a new member of " + title(group);
      require(group.getGrantsList().stream(), what);
      added.forEach(member -> require(widenedByGroups(member), what));
    }
  }

  /** What the owner of a group can give. */
  private Stream<String> ofOwner(Identity group) {
    return Stream.concat(
        group.getGrantsList().stream(),
        rolesByGroups.isEmpty() ? Stream.empty() : ALL_RECORDS.stream());
  }

  /** The grants of a member that show more records when it joins any group. */
  private Stream<String> widenedByGroups(String member) {
    if (rolesByGroups.isEmpty()) {
      return Stream.empty();
    }
    if (IdentityNames.isSubject(member)) {
      // Its tokens may carry grants and groups that no catalog lists.
      return ALL_RECORDS.stream();
    }
    Stream<String> ofKeys =
        draft.keys().values().stream()
            .filter(key -> key.getOwner().equals(member))
            .flatMap(key -> key.getGrantsList().stream());
    return Stream.concat(after.grantsOf(member).stream(), ofKeys)
        .filter(grant -> rolesByGroups.contains(Grant.parse(grant, "grants").role()));
  }

  /** Checks what lets a caller in as an identity. */
  private void checkEntry(Identity old, Identity now) {
    if (old.getDisabled() && !now.getDisabled()) {
      checkEnabled(now);
    }
    boolean own = giver.proof().isOfIdentity() && giver.name().equals(now.getPrincipal());
    if (!now.getPasswordHash().equals(old.getPasswordHash()) && !own) {
      require(allOf(now), "the password of " + title(now));
    }
  }

  private void checkEnabled(Identity identity) {
    // The rights of a subject come from its tokens too, so they can be any.
    boolean subject = identity.getKind() == Kind.SUBJECT;
    require(subject ? Stream.of("admin") : allOf(identity), "enabling " + title(identity));
  }

  private Stream<String> allOf(Identity user) {
    Stream<String> asOwner =
        draft.identities().values().stream()
            .filter(group -> group.getOwnersList().contains(user.getPrincipal()))
            .flatMap(this::ofOwner);
    return Stream.concat(after.grantsOf(user.getPrincipal()).stream(), asOwner);
  }

  private void checkKeys() {
    Map<String, Credential> before = Directory.keys(draft.before());
    draft
        .keys()
        .forEach((id, now) -> {
          Credential old = before.get(id);
          if (!now.equals(old)) {
            checkNewGrants(old == null ? List.of() : old.getGrantsList(), now.getGrantsList(), "");
            if (old != null && givesAgain(old, now)) {
              require(now.getGrantsList().stream(), "this change of key " + id);
            }
          }
        });
  }

  private static boolean givesAgain(Credential old, Credential now) {
    boolean longer =
        old.getExpiresMs() != 0
            && (now.getExpiresMs() == 0 || now.getExpiresMs() > old.getExpiresMs());
    return longer
        || !old.getSha256().equals(now.getSha256())
        || !old.getOwner().equals(now.getOwner());
  }

  /** Checks grants that exist already; one that allows nothing is no obstacle. */
  private void require(Stream<String> grants, String what) {
    Access access = giver.access();
    for (String grant : grants.distinct().toList()) {
      try {
        access.requireMayGive(List.of(grant), after.roles());
      } catch (VecraftException e) {
        if (e.code() != ErrorCode.INVALID_ARGUMENT) {
          throw new VecraftException(e.code(), what + " hands out rights, and " + e.reason());
        }
      }
    }
  }

  private static String title(Identity identity) {
    return IdentityNames.text(identity.getKind()) + " " + identity.getName();
  }
}
