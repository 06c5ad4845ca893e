package io.vecraft.edge.auth;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Catalog;
import java.util.List;
import java.util.Optional;

/**
 * Whether a call would be allowed. A {@link Permit} decides it, as it does the call itself.
 *
 * @param permission that the call needs; empty if every caller may make it
 * @param grant which allows it
 * @param tenant that the call would act as
 * @param filter which would hold for its reads
 * @param reason the message of the refusal
 */
public record AccessCheck(
    boolean allowed,
    Optional<Permission> permission,
    Optional<String> grant,
    Optional<String> tenant,
    Optional<ReadFilter.Bound> filter,
    Optional<String> reason) {

  /** Asks for a permission on a collection, or else on the cluster. */
  public static AccessCheck of(
      Principal principal,
      Permission permission,
      Optional<String> collection,
      Optional<String> tenant,
      Catalog catalog) {
    if (collection.isPresent() && permission.isOnCollections()) {
      return of(principal, typicalCall(permission), collection, tenant, catalog);
    }
    Optional<String> grant = principal.access().of(permission).onCluster().map(Right::grant);
    return new AccessCheck(
        grant.isPresent(),
        Optional.of(permission),
        grant,
        Optional.empty(),
        Optional.empty(),
        Optional.of(new Refusals(principal).lacks(permission) + " on the cluster")
            .filter(_ -> grant.isEmpty()));
  }

  private static Endpoint typicalCall(Permission permission) {
    return switch (permission) {
      case RECORDS_READ -> Endpoint.SEARCH;
      case RECORDS_WRITE -> Endpoint.UPSERT;
      case RECORDS_DELETE -> Endpoint.DELETE_RECORDS;
      case RECORDS_ERASE -> Endpoint.ERASE;
      case RECORDS_HISTORY -> Endpoint.HISTORY;
      case COLLECTION_READ -> Endpoint.GET_COLLECTION;
      default -> Endpoint.ALTER_COLLECTION;
    };
  }

  /**
   * Asks for a call.
   *
   * @throws VecraftException {@code invalid_argument} if it needs a collection, and none is named
   */
  public static AccessCheck of(
      Principal principal,
      Endpoint endpoint,
      Optional<String> collection,
      Optional<String> tenant,
      Catalog catalog) {
    var permit = new Permit(principal, endpoint, tenant, () -> catalog);
    Optional<Permission> needed =
        switch (endpoint.scope()) {
          case PUBLIC, CALLER, VISIBLE -> Optional.empty();
          case COLLECTION_OR_CLUSTER ->
              Optional.of(
                  collection.isEmpty() ? endpoint.permissionOnCluster() : endpoint.permission());
          default -> Optional.of(endpoint.permission());
        };
    try {
      check(permit, collection);
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED && e.code() != ErrorCode.TENANT_REQUIRED) {
        throw e;
      }
      return new AccessCheck(
          false, needed, Optional.empty(), tenant, Optional.empty(), Optional.of(e.reason()));
    }
    Optional<ReadFilter.Bound> filter =
        permit.decisions().stream().findFirst().flatMap(Decision::filter);
    return new AccessCheck(true, needed, permit.grant(), permit.tenant(), filter, Optional.empty());
  }

  private static void check(Permit permit, Optional<String> collection) {
    switch (permit.endpoint().scope()) {
      case PUBLIC, CALLER, VISIBLE -> {}
      case CLUSTER -> permit.checkCluster();
      case COLLECTION, WHOLE_COLLECTION, DEFINITION -> permit.check(required(collection));
      case COLLECTIONS -> permit.checkEach(List.of(required(collection)));
      case COLLECTION_OR_CLUSTER -> permit.checkCollectionOrCluster(collection);
    }
  }

  private static String required(Optional<String> collection) {
    return collection.orElseThrow(() ->
        new VecraftException(
            ErrorCode.INVALID_ARGUMENT, "this operation needs a collection", "collection"));
  }
}
