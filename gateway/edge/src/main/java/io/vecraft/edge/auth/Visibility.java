package io.vecraft.edge.auth;

import io.vecraft.edge.auth.Decision.Extent;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What a caller may see in the lists and descriptions that a call returns. */
record Visibility(Access access, Endpoint endpoint) {
  /** A test of the names of collections. */
  Predicate<String> ofCollections(Supplier<Catalog> catalog) {
    Rights held = access.of(endpoint.permission());
    return name -> {
      Optional<CollectionDefinition> found =
          catalog.get().collection(name).map(CollectionState::getDefinition);
      // The right of a tenant shows only a collection that is known to have tenants.
      Extent extent = found.isPresent() ? Extent.ANY_PART : Extent.WHOLE;
      return Decision.of(held, extent, name, found, Optional.empty()).allowed();
    };
  }

  /** A test of the collection and the tenant of an operation on records. */
  BiPredicate<String, String> ofRecords() {
    Rights held = access.of(endpoint.permission()).unfiltered();
    return (collection, ofRecord) ->
        collection.isEmpty()
            ? access.allows(endpoint.permissionOnCluster())
            : !held.on(collection, ofRecord).isEmpty();
  }

  boolean seesAllOf(CollectionDefinition collection) {
    Rights held = access.of(endpoint.permission()).unfiltered();
    return Decision.of(
            held, Extent.WHOLE, collection.getName(), Optional.of(collection), Optional.empty())
        .allowed();
  }

  boolean seesTenantOf(CollectionDefinition collection, String tenant) {
    Rights held = access.of(endpoint.permission()).unfiltered();
    return !held.on(collection.getName(), tenant).isEmpty();
  }
}
