package io.vecraft.edge.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.access.Wanted.Document;
import io.vecraft.edge.access.Wanted.IdentitySpec;
import io.vecraft.edge.access.Wanted.KeySpec;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.Access;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.auth.Secret;
import io.vecraft.edge.auth.Subject;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.proto.journal.Identity.Kind;
import io.vecraft.proto.journal.Operation;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A manager of one team, who tries every way to more rights; and the last administrator. */
class HandOutTest {
  private static final long NOW = 1_000_000;
  private static final List<String> ADMIN = List.of("admin");
  private static final List<String> MANAGER = List.of("manager", "write:team-*");

  private final Secret strong = Secret.newKey();
  private final Secret weak = Secret.newKey();
  private AccessState state = AccessState.EMPTY;

  @BeforeEach
  void fill() {
    as(
        ADMIN,
        d -> {
          d.putRole(role("manager", "", "access.manage"));
          d.putRole(role("lister", "", "access.manage"));
          d.putIdentity(identity("root", Kind.USER, "admin"));
          d.putIdentity(identity("ana", Kind.USER, "read:team-a"));
          d.putIdentity(identity("admins", Kind.GROUP, "admin"));
          d.putIdentity(identity("team", Kind.GROUP, "write:team-a"));
          d.createKey(weak, key("read:team-a"));
        });
    as(ADMIN, d -> d.createKey(strong, key("admin")));
  }

  private static RoleSpec role(String name, String filter, String... permissions) {
    return new RoleSpec(name, List.of(permissions), filter);
  }

  private static IdentitySpec identity(String name, Kind kind, String... grants) {
    return new IdentitySpec(
        name,
        Optional.of(kind),
        Optional.of(List.of(grants)),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static IdentitySpec disabled(String name, boolean disabled) {
    return new IdentitySpec(
        name,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(disabled));
  }

  private static IdentitySpec owners(String group, String... owners) {
    return new IdentitySpec(
        group,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(List.of(owners)),
        Optional.empty());
  }

  private static KeySpec key(String... grants) {
    return new KeySpec(
        Optional.of("k"), Optional.of(List.of(grants)), Optional.empty(), Optional.empty());
  }

  private static KeySpec expiry(long ms) {
    return new KeySpec(Optional.empty(), Optional.empty(), Optional.of(ms), Optional.empty());
  }

  private static KeySpec owner(String name) {
    return new KeySpec(Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(name));
  }

  private List<Operation> as(List<String> grants, Consumer<Draft> edit) {
    Access access = Access.of(grants, Directory.of(state).roles(), Subject.NONE);
    var draft = new Draft(state, "", NOW);
    edit.accept(draft);
    HandOut.check(draft, new Principal("giver", access, ""));
    List<Operation> operations =
        draft.changes().stream().flatMap(change -> change.operations().stream()).toList();
    operations.forEach(operation -> state = state.apply(operation, 1));
    return operations;
  }

  private static void fails(ErrorCode code, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).as(e.reason()).isEqualTo(code));
  }

  private void denied(Consumer<Draft> edit) {
    fails(ErrorCode.PERMISSION_DENIED, () -> as(MANAGER, edit));
  }

  private void allowed(Consumer<Draft> edit) {
    assertThat(as(MANAGER, edit)).isNotEmpty();
  }

  @Test
  void grantsAndRolesStayWithinThoseOfTheGiver() {
    allowed(d -> d.putIdentity(identity("bo", Kind.USER, "write:team-b", "manager")));
    allowed(d -> d.createKey(Secret.newKey(), key("search:team-a*")));
    denied(d -> d.putIdentity(identity("bo", Kind.USER, "read")));
    denied(d -> d.putIdentity(identity("sso/all", Kind.GROUP, "read:other")));
    denied(d -> d.createKey(Secret.newKey(), key("admin:team-a")));
    denied(d -> d.changeKey(weak.id(), key("read:*")));
    denied(d -> d.putRole(role("manager", "", "access.manage", "records.read")));
    denied(d ->
        Documents.apply(
            new Document(List.of(role("manager", "", "audit.read")), List.of(), List.of()), d));
  }

  @Test
  void aMemberOrOwnerGetsTheGrantsOfTheGroup() {
    allowed(d -> d.setMember("team", "ana", true));
    allowed(d -> d.putIdentity(owners("team", "ana")));
    denied(d -> d.setMember("admins", "ana", true));
    denied(d -> d.setMember("admins", "sso:me", true));
    denied(d -> d.putIdentity(owners("admins", "ana")));
  }

  @Test
  void aGroupWithoutGrantsWidensAFilterByGroups() {
    as(
        ADMIN,
        d -> {
          d.putRole(role("by-label", "{\"acl\":{\"$in\":\"$groups\"}}", "records.read"));
          d.putIdentity(identity("hr", Kind.GROUP));
          d.putIdentity(identity("bo", Kind.USER, "by-label:wiki"));
        });
    denied(d -> d.setMember("hr", "bo", true));
    denied(d -> d.putIdentity(owners("hr", "ana")));
    allowed(d -> d.setMember("hr", "ana", true));
  }

  @Test
  void aPasswordOrEnablingGivesAllOfAUser() {
    allowed(d -> d.setPassword("ana", "hash"));
    denied(d -> d.setPassword("root", "hash"));
    as(ADMIN, d -> d.putIdentity(owners("admins", "ana")));
    denied(d -> d.setPassword("ana", "another"));
    allowed(d -> d.putIdentity(disabled("root", true)));
    denied(d -> d.putIdentity(disabled("root", false)));
    allowed(d -> d.putIdentity(disabled("sso:gone", true)));
    denied(d -> d.deleteIdentity("sso:gone"));
  }

  @Test
  void aSecretAnExpiryOrAnOwnerGivesAKeyAgain() {
    allowed(d -> d.rotateKey(Secret.ofKey(weak.id()), 0, false));
    denied(d -> d.rotateKey(Secret.ofKey(strong.id()), 0, false));
    allowed(d -> d.changeKey(strong.id(), expiry(NOW + 5)));
    denied(d -> d.changeKey(strong.id(), expiry(NOW + 6)));
    denied(d -> d.changeKey(strong.id(), expiry(0)));
    as(ADMIN, d -> d.changeKey(strong.id(), owner("ana")));
    denied(d -> d.changeKey(strong.id(), owner("root")));
    denied(d -> d.changeKey(strong.id(), owner("")));
    allowed(d -> d.revokeKey(strong.id()));
  }

  @Test
  void aRoleThatIsGrantedStays() {
    as(ADMIN, d -> d.createKey(Secret.newKey(), key("lister")));
    fails(ErrorCode.CONFLICT, () -> as(ADMIN, d -> d.deleteRole("lister")));
    fails(
        ErrorCode.INVALID_ARGUMENT,
        () -> as(ADMIN, d -> d.createKey(Secret.newKey(), key("unknown"))));
  }

  @Test
  void onlyAKeyThatOlderProgramsUnderstandIsWrittenForThem() {
    assertThat(as(ADMIN, d -> d.createKey(Secret.newKey(), key("read", "write:docs"))))
        .extracting(Operation::getKindCase)
        .containsExactly(Operation.KindCase.PUT_KEY);
    assertThat(as(ADMIN, d -> d.createKey(Secret.newKey(), key("read:docs*"))))
        .extracting(Operation::getKindCase)
        .containsExactly(Operation.KindCase.PUT_CREDENTIAL);
    assertThat(as(ADMIN, d -> d.changeKey(weak.id(), expiry(NOW + 1))))
        .extracting(Operation::getKindCase)
        .containsExactly(Operation.KindCase.REVOKE_KEY, Operation.KindCase.PUT_CREDENTIAL);
  }

  @Test
  void theLastAdministratorStays() {
    // The user root has no password yet, so the key is the only way in.
    lastAdmin(d -> d.revokeKey(strong.id()));
    lastAdmin(d -> d.changeKey(strong.id(), key("write")));
    lastAdmin(d -> d.changeKey(strong.id(), expiry(NOW + 1)));
    lastAdmin(d -> d.changeKey(strong.id(), owner("ana")));
    as(
        ADMIN,
        d -> {
          d.setPassword("ana", "hash");
          d.setMember("admins", "ana", true);
          d.revokeKey(strong.id());
          LastAdmin.check(d);
        });
    lastAdmin(d -> d.setMember("admins", "ana", false));
    lastAdmin(d -> d.putIdentity(identity("admins", Kind.GROUP, "admin:*")));
    lastAdmin(d -> d.putIdentity(disabled("ana", true)));
    lastAdmin(d -> d.deleteIdentity("ana"));
    lastAdmin(d -> Documents.apply(new Document(List.of(), List.of(), List.of()), d));
  }

  private void lastAdmin(Consumer<Draft> edit) {
    var draft = new Draft(state, "", NOW);
    edit.accept(draft);
    fails(ErrorCode.CONFLICT, () -> LastAdmin.check(draft));
  }
}
