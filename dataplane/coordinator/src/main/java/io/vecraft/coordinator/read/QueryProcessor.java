package io.vecraft.coordinator.read;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads of collections, each as of one stamp over all shards, at the consistency that it asks for.
 *
 * <p>Calls run on the caller's thread and may block up to the deadline, except for {@link
 * #searchAtOnce} and {@link #queryAtOnce}. Safe for concurrent use. Errors are {@link
 * VecraftException}s: {@code collection_not_found}, {@code snapshot_expired}, {@code
 * stamp_in_future}, {@code staleness_exceeded}, {@code deadline_exceeded}, {@code not_ready},
 * {@code unavailable}, and those of the request's fields.
 */
public interface QueryProcessor {

  /**
   * The search, planned but not run, if it waits for nothing and compares few vectors. Then it may
   * run on any thread, and should run soon. Its errors are thrown when it is run.
   */
  Optional<Supplier<SearchAnswer>> searchAtOnce(SearchRequestSpec request);

  /** A search of the collection {@code default} before it exists has no hits. */
  SearchAnswer search(SearchRequestSpec request);

  /** Several searches at one stamp. */
  SearchManyAnswer searchMany(SearchManySpec request);

  /** Query trees, all at one stamp. An error names its place in the REST form of its tree. */
  QueryAnswer query(QuerySpec request);

  /**
   * The answer to one tree, if that waits for nothing and takes little work. Only the shards can
   * judge that, so it is tried. It is empty after any error too, which {@link #query} then reports.
   */
  Optional<QueryAnswer> queryAtOnce(QuerySpec request);

  GetAnswer get(GetRequestSpec request);

  ScrollAnswer scroll(ScrollRequestSpec request);

  CountAnswer count(CountRequestSpec request);

  /** Reads every record of every replica: an operator's call, not a client's. */
  ChecksumAnswer checksums(ChecksumRequestSpec request);

  /** Fails with {@code record_not_found} when the record never existed inside the window. */
  HistoryAnswer history(HistoryRequestSpec request);

  /** Fails with {@code invalid_argument} for a collection without tenancy. */
  TenantsAnswer tenants(TenantsSpec request);

  /** On a single node it waits, as reads do, for what was acknowledged before the start. */
  CollectionDescription describe(String collection, Deadline deadline);

  /** All collections by ascending id. */
  List<CollectionDescription> list(Deadline deadline);
}
