package io.vecraft.edge.identity;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.access.Change;
import io.vecraft.edge.access.Documents;
import io.vecraft.edge.access.Draft;
import io.vecraft.edge.access.HandOut;
import io.vecraft.edge.access.Wanted.Document;
import io.vecraft.edge.access.Wanted.IdentitySpec;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.auth.Role;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.proto.journal.Identity;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Roles, users, subjects and groups, for REST and gRPC alike. Calls block. Safe for concurrent use.
 */
public final class IdentityService {
  /** The kinds of identities, as the API spells them. */
  public static final List<String> KINDS = List.of("user", "group", "subject");

  private final AccessChanges changes;
  private final PasswordChecks passwords;

  IdentityService(AccessChanges changes, PasswordChecks passwords) {
    this.changes = changes;
    this.passwords = passwords;
  }

  /**
   * A role.
   *
   * @param managedBy the resource that owns it; empty for none
   */
  public record DescribedRole(RoleSpec role, boolean predefined, String managedBy) {}

  /**
   * An identity without the hash of its password.
   *
   * @param principal as the journal records it; empty for a group
   * @param groups that list it as a member
   */
  public record Described(
      String name,
      String kind,
      String principal,
      List<String> grants,
      List<String> members,
      List<String> owners,
      List<String> groups,
      boolean hasPassword,
      boolean disabled,
      long createdMs,
      String managedBy) {}

  /**
   * The result of a change.
   *
   * @param stamp what the session's next token holds
   */
  public record Changed<T>(T value, long stamp) {}

  /** The kind of that name; {@code invalid_argument} about {@code field} for another text. */
  public static Identity.Kind kind(String text, String field) {
    return switch (text) {
      case "user" -> Identity.Kind.USER;
      case "group" -> Identity.Kind.GROUP;
      case "subject" -> Identity.Kind.SUBJECT;
      default -> throw Checks.invalid("user, group or subject is needed", field);
    };
  }

  /** The predefined roles, then the others by name. */
  public List<DescribedRole> roles(Call call) {
    call.permit().checkCluster();
    return roles(changes.state()).toList();
  }

  public DescribedRole role(Call call, String name) {
    call.permit().checkCluster();
    return role(changes.state(), name);
  }

  public Changed<DescribedRole> putRole(Call call, RoleSpec wanted) {
    call.permit().checkCluster();
    AccessChanges.Done done =
        changes.commit(call, List.of("put_role", wanted.toString()), d -> d.putRole(wanted));
    return new Changed<>(role(done.state(), wanted.name()), done.stamp());
  }

  /** Returns what the session's next token holds. */
  public long deleteRole(Call call, String name) {
    call.permit().checkCluster();
    return changes.commit(call, List.of("delete_role", name), d -> d.deleteRole(name)).stamp();
  }

  private static DescribedRole role(AccessState state, String name) {
    return roles(state)
        .filter(each -> each.role().name().equals(name))
        .findFirst()
        .orElseThrow(() -> Draft.notFound("role", name, "name"));
  }

  private static Stream<DescribedRole> roles(AccessState state) {
    return Stream.concat(
        Role.PREDEFINED.stream()
            .map(role -> {
              List<String> texts = role.permissions().stream().map(Permission::text).toList();
              return new DescribedRole(new RoleSpec(role.name(), texts, ""), true, "");
            }),
        state.roles().values().stream()
            .map(role ->
                new DescribedRole(
                    new RoleSpec(role.getName(), role.getPermissionsList(), role.getReadFilter()),
                    false,
                    role.getManagedBy())));
  }

  /** All identities, or those of one kind, by name. */
  public List<Described> identities(Call call, Optional<String> kind) {
    call.permit().checkCluster();
    Optional<Identity.Kind> wanted = kind.map(text -> kind(text, "kind"));
    AccessState state = changes.state();
    Directory directory = Directory.of(state);
    return state.identities().values().stream()
        .filter(identity -> wanted.isEmpty() || wanted.get() == identity.getKind())
        .map(identity -> describe(identity, directory))
        .toList();
  }

  public Described identity(Call call, String name) {
    call.permit().checkCluster();
    return identity(changes.state(), name);
  }

  /** Creates an identity, or changes the fields that are given. */
  public Changed<Described> putIdentity(Call call, IdentitySpec wanted, Optional<String> password) {
    call.permit().checkCluster();
    Optional<String> hash = password.map(text -> passwords.hash(text, call.deadline()));
    // The journal keeps a fast hash of the request, so the password is no part of that.
    return changeIdentity(
        call,
        wanted.name(),
        List.of("put_identity", wanted.toString(), Boolean.toString(hash.isPresent())),
        draft -> {
          draft.putIdentity(wanted);
          hash.ifPresent(text -> draft.setPassword(wanted.name(), text));
        });
  }

  /**
   * Sets a password, which ends the sessions of its user.
   *
   * @param current what a user without {@code access.manage} needs for the own one
   */
  public Changed<Described> setPassword(
      Call call, String name, String password, Optional<String> current) {
    Principal caller = call.principal();
    Optional<Identity> own =
        Optional.ofNullable(changes.state().identities().get(name))
            .filter(
                user -> caller.proof().isOfIdentity() && user.getPrincipal().equals(caller.name()));
    if (own.isPresent()) {
      call.permit().checkCaller();
      String typed =
          current.orElseThrow(() ->
              Checks.invalid(
                  "changing your own password needs the current one", "current_password"));
      String stored = own.get().getPasswordHash();
      if (!passwords.matches(name, typed, stored, caller.name(), call.deadline())) {
        throw new VecraftException(
            ErrorCode.PERMISSION_DENIED, "the current password is wrong", "current_password");
      }
    } else {
      call.permit().checkCluster();
      if (current.isPresent()) {
        throw Checks.invalid("it is checked only in a session of that user", "current_password");
      }
    }
    String hash = passwords.hash(password, call.deadline());
    return changeIdentity(
        call, name, List.of("set_password", name), d -> d.setPassword(name, hash));
  }

  /** Returns what the session's next token holds. */
  public long deleteIdentity(Call call, String name) {
    call.permit().checkCluster();
    return changes
        .commit(call, List.of("delete_identity", name), d -> d.deleteIdentity(name))
        .stamp();
  }

  /** Adds or removes a member, which the owners of the group may do too. Returns the group. */
  public Changed<Described> setMember(Call call, String group, String member, boolean wanted) {
    Identity known = changes.state().identities().get(group);
    if (known != null && HandOut.isOwner(call.principal(), known)) {
      call.permit().checkCaller();
    } else {
      call.permit().checkCluster();
    }
    return changeIdentity(
        call,
        group,
        List.of(wanted ? "add_member" : "remove_member", group, member),
        draft -> {
          if (!HandOut.isOwner(call.principal(), draft.require(group, "group"))) {
            // It may have been an owner until a moment ago.
            call.permit().checkCluster();
          }
          draft.setMember(group, member, wanted);
        });
  }

  private Changed<Described> changeIdentity(
      Call call, String name, List<String> request, Consumer<Draft> edit) {
    AccessChanges.Done done = changes.commit(call, request, edit);
    return new Changed<>(identity(done.state(), name), done.stamp());
  }

  private static Described identity(AccessState state, String name) {
    Directory directory = Directory.of(state);
    return describe(
        directory.named(name).orElseThrow(() -> Draft.notFound("identity", name, "name")),
        directory);
  }

  private static Described describe(Identity identity, Directory directory) {
    return new Described(
        identity.getName(),
        IdentityNames.text(identity.getKind()),
        identity.getPrincipal(),
        identity.getGrantsList(),
        directory.namesOf(identity.getMembersList()),
        directory.namesOf(identity.getOwnersList()),
        directory.groupsOf(identity.getPrincipal()).stream().map(Identity::getName).toList(),
        !identity.getPasswordHash().isEmpty(),
        identity.getDisabled(),
        identity.getCreatedMs(),
        identity.getManagedBy());
  }

  /** The roles and identities of the call's owner, or those without one. */
  public Document export(Call call) {
    call.permit().checkCluster();
    return Documents.export(changes.state(), call.owner().orElse(""));
  }

  /** Replaces what {@link #export} returns, all or nothing; returns the difference. */
  public Changed<List<Change>> apply(Call call, Document document, boolean dryRun) {
    call.permit().checkCluster();
    Consumer<Draft> edit = draft -> Documents.apply(document, draft);
    AccessChanges.Done done =
        dryRun
            ? changes.preview(call, edit)
            : changes.commit(call, List.of("apply_access", document.toString()), edit);
    return new Changed<>(done.changes(), done.stamp());
  }
}
