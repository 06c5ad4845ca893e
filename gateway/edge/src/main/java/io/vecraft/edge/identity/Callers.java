package io.vecraft.edge.identity;

import com.google.common.base.Ascii;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.AccessCheck;
import io.vecraft.edge.auth.Authenticator;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.auth.PrincipalNames;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.journal.api.Tenants;
import io.vecraft.journal.catalog.Catalog;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** What a caller is and may do, for REST and gRPC alike. Safe for concurrent use. */
public final class Callers {
  private final Supplier<Authenticator> keys;
  private final Checks checks;
  private final Supplier<Catalog> catalogs;

  public Callers(Supplier<Authenticator> keys, Checks checks, Supplier<Catalog> catalogs) {
    this.keys = keys;
    this.checks = checks;
    this.catalogs = catalogs;
  }

  /**
   * Whether an operation is allowed.
   *
   * @param principal empty for the caller
   * @param operation a permission, or the name of a call
   */
  public record Question(
      Optional<String> principal,
      String operation,
      Optional<String> collection,
      Optional<String> tenant) {}

  public Principal whoami(Call call) {
    call.permit().checkCaller();
    return call.principal();
  }

  public PrincipalNames names(Call call) {
    return keys.get().namesFor(call.principal());
  }

  /**
   * Answers without making the call.
   *
   * @param calls finds a call by its name in the caller's protocol
   */
  public AccessCheck check(
      Call call, Question question, Function<String, Optional<Endpoint>> calls) {
    Optional<String> collection = question.collection();
    collection.ifPresent(name -> checks.collection(name, "collection"));
    question.tenant().ifPresent(name -> Tenants.check(name, "tenant"));
    Optional<Permission> permission = Permission.of(question.operation());
    Optional<Endpoint> endpoint =
        permission.isPresent() ? Optional.empty() : calls.apply(question.operation());
    if (permission.isEmpty() && endpoint.isEmpty()) {
      throw Checks.invalid(
          "operation \"%s\" is neither a permission, such as records.read, nor a call, such as search"
              .formatted(shown(question.operation())),
          "operation");
    }
    Principal principal = principal(call, question.principal());
    Optional<String> tenant = question.tenant().or(call.permit()::tenant);
    Catalog catalog = catalogs.get();
    return permission.isPresent()
        ? AccessCheck.of(principal, permission.get(), collection, tenant, catalog)
        : AccessCheck.of(principal, endpoint.orElseThrow(), collection, tenant, catalog);
  }

  private Principal principal(Call call, Optional<String> name) {
    if (name.isEmpty() || name.get().equals(call.principal().name())) {
      return whoami(call);
    }
    call.permit().checkCluster();
    return keys.get()
        .named(name.get())
        .orElseThrow(() ->
            new VecraftException(
                ErrorCode.NOT_FOUND,
                "the principal is no key's id, user, group or subject",
                "principal"));
  }

  private static String shown(String text) {
    return Ascii.truncate(text, 64, "...");
  }
}
