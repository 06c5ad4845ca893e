package io.vecraft.coordinator.read;

import io.vecraft.common.error.VecraftException;
import java.util.Optional;

/**
 * Answers reads, each at the consistency that it asks for, on the caller's thread. Safe for
 * concurrent use.
 */
public interface QueryProcessor {
  /**
   * May block up to the deadline.
   *
   * @throws VecraftException {@code collection_not_found}, {@code snapshot_expired}, {@code
   *     stamp_in_future}, {@code staleness_exceeded}, {@code deadline_exceeded}, {@code not_ready},
   *     {@code unavailable}, and those of the request's fields
   */
  <A> A read(Read<A> read);

  /**
   * The answer to one tree, if that waits for nothing and takes little work. Only the shards can
   * judge that, so it is tried. It is empty after any error too, which {@link #read} then reports.
   */
  Optional<QueryAnswer> atOnce(QuerySpec query);
}
