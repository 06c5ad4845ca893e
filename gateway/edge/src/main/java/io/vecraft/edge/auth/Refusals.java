package io.vecraft.edge.auth;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.edge.auth.Permit.Need;
import io.vecraft.journal.api.Tenants;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.Optional;

/** The errors with which a {@link Permit} refuses a caller. They decide nothing. */
record Refusals(Principal principal) {
  VecraftException onCluster(Permission permission) {
    return explained(lacks(permission) + " on the cluster");
  }

  /**
   * A caller without any grant on the name gets one answer, whatever exists.
   *
   * @param onlyTenant the tenant that the call names, unless it needs all records
   */
  VecraftException onCollection(
      Need need,
      Decision decision,
      Optional<CollectionDefinition> found,
      Optional<String> onlyTenant) {
    String name = need.collection();
    if (decision.needsTenant()) {
      return new VecraftException(
          ErrorCode.TENANT_REQUIRED,
          "%s may be several tenants of collection %s; name one in the header %s"
              .formatted(principal.name(), name, Tenants.HEADER),
          Tenants.HEADER);
    }
    String lacks = lacks(need.permission());
    if (principal.access().of(need.permission()).on(name).isEmpty()) {
      return explained(lacks + " on collection " + name);
    }
    Optional<String> confinedTo = principal.access().subject().tenant();
    if (confinedTo.isPresent() && found.filter(kind -> !kind.getTenancy()).isPresent()) {
      return explained(
          ("%s on collection %s: its token is of tenant %s, and the collection has no tenancy. Create"
                  + " it with tenancy, give the caller a role whose filter has its tenant, user or"
                  + " group, such as $tenant, or name the collection in shared_collections of the issuer")
              .formatted(lacks, name, confinedTo.get()));
    }
    if (!decision.collection().equals(name)) {
      return explained(lacks + " on the collection behind the alias " + name);
    }
    String part = onlyTenant.map(tenant -> "tenant " + tenant).orElse("all records");
    return explained("%s on %s of collection %s".formatted(lacks, part, name));
  }

  VecraftException onAllTenants(Permission permission) {
    return denied(lacks(permission) + " on all tenants");
  }

  VecraftException ofSwap(Permission permission, String first, String second) {
    return denied(
        "the caller %s needs the permission %s alike on %s and %s, or on neither, to swap them"
            .formatted(principal.name(), permission.text(), first, second));
  }

  VecraftException afterSwap(Permission permission, String before) {
    return denied(
        lacks(permission) + " on the name that collection " + before + " has since a swap");
  }

  static VecraftException otherTenant(String ofHeader, String named) {
    return new VecraftException(
        ErrorCode.INVALID_HEADER,
        "header %s names tenant %s, but the call is about tenant %s"
            .formatted(Tenants.HEADER, ofHeader, named),
        Tenants.HEADER);
  }

  String lacks(Permission permission) {
    return "the caller " + principal.name() + " lacks the permission " + permission.text();
  }

  private VecraftException explained(String reason) {
    return denied(Warning.appended(reason, principal.access().warnings()));
  }

  static VecraftException denied(String reason) {
    return new VecraftException(ErrorCode.PERMISSION_DENIED, reason);
  }
}
