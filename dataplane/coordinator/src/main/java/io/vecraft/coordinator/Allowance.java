package io.vecraft.coordinator;

import io.vecraft.index.filter.Filter;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.Optional;

/**
 * Records that a caller may use. What several allowances cover adds up.
 *
 * @param collections a name, or the beginning of names followed by a star; no name has a star
 * @param tenant one tenant, {@link #EVERY_TENANT} or {@link #NO_TENANT}
 * @param filter of the only records that are covered
 */
public record Allowance(String collections, String tenant, Optional<Filter> filter) {
  public static final String EVERY_COLLECTION = "*";

  /** The whole collection, whether it has tenants or not. */
  public static final String EVERY_TENANT = "*";

  /** The whole collection, if it has no tenants. */
  public static final String NO_TENANT = "";

  /** All records of the collections. */
  public static Allowance of(String collections) {
    return new Allowance(collections, EVERY_TENANT, Optional.empty());
  }

  /** Whether it covers a name, or every name of a pattern. */
  public boolean names(String name) {
    int last = collections.length() - 1;
    return collections.charAt(last) == '*'
        ? name.regionMatches(0, collections, 0, last)
        : collections.equals(name);
  }

  /** Whether it covers records of the collection: one for a tenant needs a collection with such. */
  boolean appliesTo(CollectionDefinition collection) {
    return names(collection.getName())
        && (tenant.equals(EVERY_TENANT) || tenant.equals(NO_TENANT) != collection.getTenancy());
  }
}
