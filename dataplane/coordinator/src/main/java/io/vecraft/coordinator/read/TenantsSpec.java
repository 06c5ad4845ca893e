package io.vecraft.coordinator.read;

import java.util.Optional;

/**
 * One page of the tenants of a collection that have records.
 *
 * @param collection name of the collection
 * @param limit most tenants of the page, 1 or more
 * @param after the last tenant of the page before
 * @param options how to read; with a tenant, the list has no other
 */
public record TenantsSpec(String collection, int limit, Optional<String> after, ReadOptions options)
    implements Read.OfRecords<TenantsAnswer> {}
