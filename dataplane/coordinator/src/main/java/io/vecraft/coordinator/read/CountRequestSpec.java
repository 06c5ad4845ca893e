package io.vecraft.coordinator.read;

import io.vecraft.index.filter.Filter;
import java.util.Optional;

/**
 * Counts records.
 *
 * @param collection name of the collection
 * @param filter only matching records
 * @param options how to read
 * @param deleteTimes whether the answer also lists when records were deleted
 */
public record CountRequestSpec(
    String collection, Optional<Filter> filter, ReadOptions options, boolean deleteTimes)
    implements Read.OfRecords<CountAnswer> {
  /** The number alone. */
  public CountRequestSpec(String collection, Optional<Filter> filter, ReadOptions options) {
    this(collection, filter, options, false);
  }
}
