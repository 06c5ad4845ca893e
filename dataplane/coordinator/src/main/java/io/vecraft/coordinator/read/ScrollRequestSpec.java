package io.vecraft.coordinator.read;

import io.vecraft.coordinator.Share;
import io.vecraft.index.filter.Filter;
import io.vecraft.storage.read.Include;
import java.util.Optional;

/**
 * One page of a scroll over all matching records of one instant.
 *
 * @param collection name of the collection
 * @param filter only matching records; the same for every page
 * @param limit most records of the page, 1 or more
 * @param cursor from the page before; without one the scroll begins
 * @param include what the records carry
 * @param options how to read; on later pages only the deadline counts, and there are no partial
 *     answers
 * @param share to whom its place is counted
 */
public record ScrollRequestSpec(
    String collection,
    Optional<Filter> filter,
    int limit,
    Optional<String> cursor,
    Include include,
    ReadOptions options,
    Share share)
    implements Read.OfRecords<ScrollAnswer> {

  /** Of no particular caller. */
  public ScrollRequestSpec(
      String collection,
      Optional<Filter> filter,
      int limit,
      Optional<String> cursor,
      Include include,
      ReadOptions options) {
    this(collection, filter, limit, cursor, include, options, Share.NONE);
  }
}
