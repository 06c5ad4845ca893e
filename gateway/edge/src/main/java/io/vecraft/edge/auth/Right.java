package io.vecraft.edge.auth;

import io.vecraft.coordinator.Allowance;
import java.util.Optional;

/**
 * Where a caller has one permission.
 *
 * @param records what is covered in collections
 * @param filterJson the text of its filter; empty without one
 * @param onCluster whether it also holds for calls that name no collection
 * @param grant which gives it
 */
public record Right(Allowance records, String filterJson, boolean onCluster, String grant) {
  static Right of(
      Allowance records, Optional<ReadFilter.Bound> filter, boolean onCluster, String grant) {
    return new Right(
        new Allowance(
            records.collections(), records.tenant(), filter.map(ReadFilter.Bound::filter)),
        filter.map(ReadFilter.Bound::json).orElse(""),
        onCluster && filter.isEmpty(),
        grant);
  }

  public Optional<ReadFilter.Bound> filter() {
    return records.filter().map(filter -> new ReadFilter.Bound(filterJson, filter));
  }

  boolean isFiltered() {
    return !filterJson.isEmpty();
  }

  /** Whether it covers a tenant, {@link Allowance#NO_TENANT} or {@link Allowance#EVERY_TENANT}. */
  boolean coversTenant(String tenant) {
    return records.tenant().equals(Allowance.EVERY_TENANT) || records.tenant().equals(tenant);
  }

  /** Whether it covers every record of every collection. */
  boolean isUnlimited() {
    return records.collections().equals(Allowance.EVERY_COLLECTION)
        && records.tenant().equals(Allowance.EVERY_TENANT)
        && !isFiltered();
  }

  /** Whether it allows all that the other does. */
  boolean covers(Right other) {
    return records.names(other.records.collections())
        && coversTenant(other.records.tenant())
        && (onCluster || !other.onCluster)
        && (!isFiltered() || filterJson.equals(other.filterJson));
  }

  /** What both allow, under the grant of this one; empty if that is nothing. */
  Optional<Right> and(Right other) {
    Allowance names = records.names(other.records.collections()) ? other.records : records;
    String tenant = (coversTenant(other.records.tenant()) ? other.records : records).tenant();
    if (!other.records.names(names.collections()) || !other.coversTenant(tenant)) {
      return Optional.empty();
    }
    Optional<ReadFilter.Bound> both =
        filter().map(own -> other.filter().map(own::and).orElse(own)).or(other::filter);
    var narrower = new Allowance(names.collections(), tenant, Optional.empty());
    return Optional.of(of(narrower, both, onCluster && other.onCluster, grant));
  }
}
