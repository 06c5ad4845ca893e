package io.vecraft.edge.auth;

import io.vecraft.coordinator.Allowance;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.List;
import java.util.Optional;

/**
 * Whether a caller has a permission on one collection, by the catalog of this gateway.
 *
 * @param collection its own name, if the call names it by an alias
 * @param tenant that the call acts as
 * @param rights which allow it; none if it is refused
 * @param needsTenant whether it is refused because the caller has not chosen among its tenants
 */
public record Decision(
    String collection, Optional<String> tenant, List<Right> rights, boolean needsTenant) {

  /** How much of a collection a call concerns. */
  enum Extent {
    TENANT,
    WHOLE,
    ANY_PART
  }

  /**
   * Decides. Without a named tenant, a caller that may be only one tenant is that one.
   *
   * @param known empty if the catalog has no such collection; the engine then checks its kind
   */
  static Decision of(
      Rights held,
      Extent extent,
      String collection,
      Optional<CollectionDefinition> known,
      Optional<String> named) {
    boolean plain = known.isPresent() && !known.get().getTenancy();
    if (plain) {
      return new Decision(collection, named, held.on(collection, Allowance.NO_TENANT), false);
    }
    if (extent == Extent.ANY_PART) {
      return new Decision(collection, named, anyPart(held, collection, known.isPresent()), false);
    }
    if (extent == Extent.TENANT && named.isPresent()) {
      return new Decision(collection, named, held.on(collection, named.get()), false);
    }
    List<Right> whole =
        held.on(collection, known.isPresent() ? Allowance.EVERY_TENANT : Allowance.NO_TENANT);
    if (extent == Extent.WHOLE || !whole.isEmpty()) {
      return new Decision(collection, named, whole, false);
    }
    List<String> tenants =
        anyPart(held, collection, true).stream().map(r -> r.records().tenant()).distinct().toList();
    return tenants.size() == 1
        ? of(held, extent, collection, known, Optional.of(tenants.getFirst()))
        : new Decision(collection, named, List.of(), !tenants.isEmpty());
  }

  private static List<Right> anyPart(Rights held, String collection, boolean hasTenants) {
    return held.on(collection).stream()
        .filter(right -> !hasTenants || !right.records().tenant().equals(Allowance.NO_TENANT))
        .toList();
  }

  public boolean allowed() {
    return !rights.isEmpty();
  }

  /** The grant that allows the call; of several with filters, the first. */
  public Optional<String> grant() {
    return rights.isEmpty() ? Optional.empty() : Optional.of(rights.getFirst().grant());
  }

  /** The filters of the caller's roles, joined; empty if one of them has none. */
  public Optional<ReadFilter.Bound> filter() {
    return allowed() && rights.stream().allMatch(Right::isFiltered)
        ? Optional.of(
            ReadFilter.Bound.any(
                rights.stream().flatMap(right -> right.filter().stream()).distinct().toList()))
        : Optional.empty();
  }
}
