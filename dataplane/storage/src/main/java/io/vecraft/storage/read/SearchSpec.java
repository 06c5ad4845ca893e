package io.vecraft.storage.read;

import io.vecraft.index.filter.Filter;
import io.vecraft.proto.storage.SearchOptions;
import java.util.Optional;

/**
 * A nearest-neighbour search. Vector and filter stay beside the message, so that a search within
 * one process converts neither.
 *
 * @param vector the query; not changed, not kept
 * @param filter only matching records
 * @param options everything else, as the gateway made it
 */
public record SearchSpec(float[] vector, Optional<Filter> filter, SearchOptions options) {
  /** The same search with another filter. */
  public SearchSpec with(Optional<Filter> other) {
    return new SearchSpec(vector, other, options);
  }

  /** The same search with another vector. */
  public SearchSpec with(float[] other) {
    return new SearchSpec(other, filter, options);
  }

  /** The same search with other options. */
  public SearchSpec with(SearchOptions other) {
    return new SearchSpec(vector, filter, other);
  }
}
