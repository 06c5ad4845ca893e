package io.vecraft.edge.access;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.access.Wanted.Document;
import io.vecraft.edge.access.Wanted.IdentitySpec;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.proto.journal.Identity;
import io.vecraft.proto.journal.Identity.Kind;
import io.vecraft.proto.journal.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** All roles and identities of one owner as one document, without passwords and keys. */
public final class Documents {
  private Documents() {}

  /** The document whose {@link #apply} changes nothing. */
  public static Document export(AccessState state, String manager) {
    Directory directory = Directory.of(state);
    var identities = new ArrayList<IdentitySpec>();
    var groups = new ArrayList<IdentitySpec>();
    for (Identity each : state.identities().values()) {
      if (each.getManagedBy().equals(manager)) {
        (each.getKind() == Kind.GROUP ? groups : identities)
            .add(
                new IdentitySpec(
                    each.getName(),
                    Optional.of(each.getKind()),
                    Optional.of(each.getGrantsList()),
                    Optional.of(directory.namesOf(each.getMembersList())),
                    Optional.of(directory.namesOf(each.getOwnersList())),
                    Optional.of(each.getDisabled())));
      }
    }
    List<RoleSpec> roles =
        state.roles().values().stream()
            .filter(role -> role.getManagedBy().equals(manager))
            .map(r -> new RoleSpec(r.getName(), r.getPermissionsList(), r.getReadFilter()))
            .toList();
    return new Document(roles, identities, groups);
  }

  /** Makes the draft's part of its manager equal to a document. */
  public static void apply(Document document, Draft draft) {
    var roles = new HashSet<String>();
    each(
        document.roles(),
        "roles",
        role -> {
          once(roles, role.name());
          draft.putRole(role);
        });
    for (Role role : List.copyOf(draft.roles().values())) {
      if (role.getManagedBy().equals(draft.manager()) && !roles.contains(role.getName())) {
        draft.deleteRole(role.getName());
      }
    }
    var names = new HashSet<String>();
    each(document.identities(), "identities", identity -> once(names, identity.name()));
    each(document.groups(), "groups", group -> once(names, group.name()));
    // Before the groups, which then cannot list a user that is deleted.
    removeOthers(names, draft);
    each(document.identities(), "identities", identity -> put(identity, kindOf(identity), draft));
    each(document.groups(), "groups", group -> put(group, Kind.GROUP, draft));
  }

  private static void removeOthers(Set<String> names, Draft draft) {
    for (Identity identity : List.copyOf(draft.identities().values())) {
      if (identity.getManagedBy().equals(draft.manager()) && !names.contains(identity.getName())) {
        draft.removeIdentity(identity);
        // A subject continues to exist at its issuer, and the groups of others may list it.
        if (identity.getKind() == Kind.USER) {
          draft.leaveGroups(identity.getPrincipal());
        }
      }
    }
  }

  private static Kind kindOf(IdentitySpec identity) {
    Kind kind =
        identity.kind().orElse(IdentityNames.isSubject(identity.name()) ? Kind.SUBJECT : Kind.USER);
    if (kind == Kind.GROUP) {
      throw Draft.invalid("a group stands in the list groups", "kind");
    }
    return kind;
  }

  private static void put(IdentitySpec wanted, Kind kind, Draft draft) {
    Optional.ofNullable(draft.identities().get(wanted.name())).ifPresent(draft::requireManager);
    draft.putIdentity(
        new IdentitySpec(
            wanted.name(),
            Optional.of(kind),
            Optional.of(wanted.grants().orElse(List.of())),
            Optional.of(wanted.members().orElse(List.of())),
            Optional.of(wanted.owners().orElse(List.of())),
            Optional.of(wanted.disabled().orElse(false))));
  }

  private static void once(Set<String> names, String name) {
    if (!names.add(name)) {
      throw Draft.invalid("the document has this name twice", "name");
    }
  }

  /** Errors get the place in the document as their field. */
  private static <T> void each(List<T> entries, String list, Consumer<T> edit) {
    for (int i = 0; i < entries.size(); i++) {
      try {
        edit.accept(entries.get(i));
      } catch (VecraftException e) {
        String place = list + "[" + i + "]" + e.field().map(field -> "." + field).orElse("");
        throw new VecraftException(e.code(), e.reason(), place);
      }
    }
  }
}
