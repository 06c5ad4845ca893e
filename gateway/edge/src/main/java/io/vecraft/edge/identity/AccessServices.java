package io.vecraft.edge.identity;

import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.call.Audit;
import io.vecraft.journal.catalog.CatalogSource;

/** The services that manage access. */
public record AccessServices(
    Authenticator authenticator, KeyService keys, IdentityService identities, TokenService tokens) {

  public static AccessServices of(
      CollectionAdmin admin, CatalogSource catalogs, Authenticator authenticator, Audit audit) {
    var changes = new AccessChanges(admin, catalogs, authenticator, audit);
    var passwords = new PasswordChecks();
    return new AccessServices(
        authenticator,
        new KeyService(changes, authenticator),
        new IdentityService(changes, passwords),
        new TokenService(authenticator, catalogs, passwords, audit));
  }
}
