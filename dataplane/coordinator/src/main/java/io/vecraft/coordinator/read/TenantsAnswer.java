package io.vecraft.coordinator.read;

import io.vecraft.common.error.Warning;
import io.vecraft.proto.storage.TenantCounts;
import java.util.List;
import java.util.Optional;

/**
 * A page of tenants.
 *
 * @param tenants in the order of their stored ids
 * @param more whether others follow
 */
public record TenantsAnswer(
    List<TenantCounts.Entry> tenants,
    boolean more,
    ConsistencyInfo consistency,
    List<Warning> warnings)
    implements Read.Answer {

  /** Where the next page begins; empty after the last one. */
  public Optional<String> cursor() {
    return more ? Optional.of(tenants.getLast().getTenant()) : Optional.empty();
  }
}
