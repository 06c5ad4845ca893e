package io.vecraft.edge.grpc;

import io.vecraft.edge.access.Change;
import io.vecraft.edge.access.Wanted.Document;
import io.vecraft.edge.access.Wanted.IdentitySpec;
import io.vecraft.edge.access.Wanted.KeySpec;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.IdentityService;
import io.vecraft.edge.call.KeyService;
import io.vecraft.edge.call.TokenService;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.api.AccessDocument;
import io.vecraft.proto.api.ApplyAccessResponse;
import io.vecraft.proto.api.ChangeKeyRequest;
import io.vecraft.proto.api.CreateKeyRequest;
import io.vecraft.proto.api.CustomRole;
import io.vecraft.proto.api.IdentityDescription;
import io.vecraft.proto.api.Key;
import io.vecraft.proto.api.NewToken;
import io.vecraft.proto.api.PutIdentityRequest;
import io.vecraft.proto.api.RoleDescription;
import io.vecraft.proto.api.TextList;
import io.vecraft.proto.api.TokenDescription;
import io.vecraft.proto.journal.Identity;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Roles, identities, keys and tokens, from and to their messages. */
final class IdentityMessages {
  private IdentityMessages() {}

  static <T> Optional<T> ifSet(boolean set, T value) {
    return set ? Optional.of(value) : Optional.empty();
  }

  static Optional<List<String>> listIfSet(boolean set, TextList list) {
    return set ? Optional.of(List.copyOf(list.getValuesList())) : Optional.empty();
  }

  static RoleSpec spec(CustomRole role) {
    return new RoleSpec(
        role.getName(), List.copyOf(role.getPermissionsList()), role.getReadFilter());
  }

  static IdentitySpec spec(PutIdentityRequest request) {
    return new IdentitySpec(
        request.getName(),
        kind(request.getKind(), "kind"),
        listIfSet(request.hasGrants(), request.getGrants()),
        listIfSet(request.hasMembers(), request.getMembers()),
        listIfSet(request.hasOwners(), request.getOwners()),
        ifSet(request.hasDisabled(), request.getDisabled()));
  }

  private static Optional<Identity.Kind> kind(String text, String field) {
    return text.isEmpty() ? Optional.empty() : Optional.of(IdentityService.kind(text, field));
  }

  static KeySpec spec(CreateKeyRequest request) {
    return new KeySpec(
        Optional.of(request.getName()),
        Optional.of(List.copyOf(request.getGrantsList())),
        Optional.of(expiry(request.getExpiresMs())),
        Optional.of(request.getOwner()));
  }

  static KeySpec spec(ChangeKeyRequest request) {
    return new KeySpec(
        ifSet(request.hasName(), request.getName()),
        ifSet(request.getGrantsCount() > 0, List.copyOf(request.getGrantsList())),
        ifSet(request.hasExpiresMs(), expiry(request.getExpiresMs())),
        ifSet(request.hasOwner(), request.getOwner()));
  }

  private static long expiry(long ms) {
    if (ms < 0 || ms > Stamp.MAX_MILLIS) {
      throw Checks.invalid(ms + " is not in 0.." + Stamp.MAX_MILLIS, "expires_ms");
    }
    return ms;
  }

  static Document spec(AccessDocument document) {
    return new Document(
        document.getRolesList().stream().map(IdentityMessages::spec).toList(),
        IntStream.range(0, document.getIdentitiesCount())
            .mapToObj(i -> spec(document.getIdentities(i), "identities[" + i + "].kind"))
            .toList(),
        document.getGroupsList().stream().map(IdentityMessages::spec).toList());
  }

  private static IdentitySpec spec(AccessDocument.Identity identity, String kindField) {
    return new IdentitySpec(
        identity.getName(),
        kind(identity.getKind(), kindField),
        Optional.of(identity.getGrantsList()),
        Optional.empty(),
        Optional.empty(),
        Optional.of(identity.getDisabled()));
  }

  private static IdentitySpec spec(AccessDocument.Group group) {
    return new IdentitySpec(
        group.getName(),
        Optional.empty(),
        Optional.of(group.getGrantsList()),
        Optional.of(group.getMembersList()),
        Optional.of(group.getOwnersList()),
        Optional.empty());
  }

  static AccessDocument message(Document document) {
    var message = AccessDocument.newBuilder();
    for (RoleSpec role : document.roles()) {
      message
          .addRolesBuilder()
          .setName(role.name())
          .addAllPermissions(role.permissions())
          .setReadFilter(role.readFilter());
    }
    for (IdentitySpec identity : document.identities()) {
      message
          .addIdentitiesBuilder()
          .setName(identity.name())
          .setKind(IdentityNames.text(identity.kind().orElseThrow()))
          .addAllGrants(identity.grants().orElseThrow())
          .setDisabled(identity.disabled().orElseThrow());
    }
    for (IdentitySpec group : document.groups()) {
      message
          .addGroupsBuilder()
          .setName(group.name())
          .addAllGrants(group.grants().orElseThrow())
          .addAllMembers(group.members().orElseThrow())
          .addAllOwners(group.owners().orElseThrow());
    }
    return message.build();
  }

  static ApplyAccessResponse.Change message(Change change) {
    return ApplyAccessResponse.Change.newBuilder()
        .setAction(change.action())
        .setKind(change.kind())
        .setName(change.name())
        .addAllChangedFields(change.fields().keySet())
        .build();
  }

  static RoleDescription message(IdentityService.DescribedRole described) {
    return RoleDescription.newBuilder()
        .setName(described.role().name())
        .addAllPermissions(described.role().permissions())
        .setReadFilter(described.role().readFilter())
        .setPredefined(described.predefined())
        .setManagedBy(described.managedBy())
        .build();
  }

  static IdentityDescription message(IdentityService.Described identity) {
    return IdentityDescription.newBuilder()
        .setName(identity.name())
        .setKind(identity.kind())
        .setPrincipal(identity.principal())
        .addAllGrants(identity.grants())
        .addAllMembers(identity.members())
        .addAllOwners(identity.owners())
        .addAllGroups(identity.groups())
        .setHasPassword(identity.hasPassword())
        .setDisabled(identity.disabled())
        .setCreatedMs(identity.createdMs())
        .setManagedBy(identity.managedBy())
        .build();
  }

  static Key message(KeyService.Key key) {
    return Key.newBuilder()
        .setId(key.id())
        .setName(key.name())
        .addAllGrants(key.grants())
        .setCreatedMs(key.createdMs())
        .setExpiresMs(key.expiresMs())
        .setOwner(key.owner())
        .setRotatedMs(key.rotatedMs())
        .setPreviousExpiresMs(key.previousExpiresMs())
        .setLastUsedMs(key.lastUsedMs())
        .build();
  }

  static TokenDescription message(TokenService.Described token) {
    return TokenDescription.newBuilder()
        .setId(token.id())
        .setKind(token.kind())
        .setName(token.name())
        .setOwner(token.owner())
        .addAllGrants(token.grants())
        .setCreatedMs(token.createdMs())
        .setExpiresMs(token.expiresMs())
        .build();
  }

  static NewToken message(TokenService.Made made) {
    return NewToken.newBuilder()
        .setToken(message(made.token()))
        .setText(made.secret().text())
        .build();
  }
}
