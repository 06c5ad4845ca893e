package io.vecraft.edge.identity;

import io.vecraft.common.error.Warning;
import io.vecraft.edge.auth.Access;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.Grant;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.call.Call;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.journal.catalog.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Finds the grants that outlive the records of a tenant. Safe for concurrent use. */
public final class TenantGrants {
  private static final String CODE = "grants_remain";
  private static final int NAMED_MAX = 100;

  private final Supplier<Catalog> catalog;
  private final Authenticator authenticator;

  /** A key, token or identity, with the permission that lists its kind. */
  private record Grantee(String text, Permission listedWith) {}

  public TenantGrants(Supplier<Catalog> catalog, Authenticator authenticator) {
    this.catalog = catalog;
    this.authenticator = authenticator;
  }

  /** Adds a warning to the call that has deleted a tenant, if grants still name it. */
  public void warn(Call call, String tenant) {
    String collection = call.permit().decisions().getLast().collection();
    List<Grantee> all = grantees(collection, tenant);
    if (all.isEmpty()) {
      return;
    }
    Access caller = call.principal().access();
    var named = new ArrayList<String>();
    all.stream()
        .filter(grantee -> caller.allows(grantee.listedWith))
        .limit(NAMED_MAX)
        .forEach(grantee -> named.add(grantee.text));
    if (named.size() < all.size()) {
      named.add(
          "%d %s"
              .formatted(
                  all.size() - named.size(),
                  named.size() == NAMED_MAX ? "more" : "that the caller may not list"));
    }
    String message =
        "keys, tokens or identities still have grants on tenant %s, with which they can read its past or write to it again: %s; revoke them, or take the grants away"
            .formatted(tenant, String.join(", ", named));
    call.warnings().add(new Warning(CODE, "tenant", message));
  }

  private List<Grantee> grantees(String collection, String tenant) {
    Predicate<List<String>> namesIt =
        grants -> Grant.parse(grants).stream().anyMatch(grant -> grant.names(collection, tenant));
    AccessState state = catalog.get().access();
    var all = new ArrayList<Grantee>();
    Directory.keys(state).values().stream()
        .filter(key -> namesIt.test(key.getGrantsList()))
        .map(key -> "key %s (%s)".formatted(key.getId(), key.getName()))
        .forEach(text -> all.add(new Grantee(text, Permission.ACCESS_MANAGE)));
    state.identities().values().stream()
        .filter(identity -> namesIt.test(identity.getGrantsList()))
        .map(one -> one.getKind().name().toLowerCase(Locale.ROOT) + " " + one.getName())
        .forEach(text -> all.add(new Grantee(text, Permission.ACCESS_READ)));
    authenticator.tokens().known().stream()
        .filter(token -> namesIt.test(token.getGrantsList()) && authenticator.isValid(token))
        .forEach(token -> all.add(new Grantee("token " + token.getId(), Permission.ACCESS_READ)));
    return all;
  }
}
