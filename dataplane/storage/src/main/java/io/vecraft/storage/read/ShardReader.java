package io.vecraft.storage.read;

import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.Filter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Reads of one shard replica, each as of one stamp S.
 *
 * <p>Every read needs {@code safePoint() <= S <= frontier()}: below it fails with {@code
 * snapshot_expired}, above it is a fault of the caller ({@code IllegalArgumentException}). Reads at
 * one S are repeatable. Calls run on the caller's thread and may be made from many threads.
 *
 * <p>Of a replica in another process, what it is called with and answers with goes over the
 * network, but for its name, frontier, safe point and known stamp: those are what it has last told.
 * When the process starts again, or the replica is made anew, it is another reader: this one's
 * values stay where they are, and its calls fail with {@code unavailable} or {@code not_ready}.
 */
public interface ShardReader extends RecordReader {
  ShardId shard();

  /** Name of the storage node. */
  String node();

  /** Whether calls go to another process, so that they take a thread's time but not its work. */
  default boolean isRemote() {
    return false;
  }

  /** The history up to here is complete and applied. Never goes back. */
  long frontier();

  /** Reads below it are refused. Never goes back. */
  long safePoint();

  /**
   * The largest stamp that this replica knows to be in its partitions' logs; above the frontier it
   * lags.
   */
  long knownStamp();

  /**
   * The frontier from which on the replica counts as current. Below it the replica is starting or
   * being rebuilt, and may lack any number of acknowledged writes; {@link Long#MAX_VALUE} while it
   * is not known how far it has to come.
   */
  default long currentFrom() {
    return 0;
  }

  /** Whether the frontier has reached {@link #currentFrom}. */
  default boolean isCurrent() {
    return frontier() >= currentFrom();
  }

  /**
   * Waits until the frontier has reached {@code stamp}; pulls from the journal on the caller's
   * thread what is missing. Does not ask the journal to close: the caller has done so.
   *
   * @throws VecraftException {@code deadline_exceeded}, or {@code unavailable} when the replica
   *     cannot go on
   */
  void awaitFrontier(long stamp, Deadline deadline);

  /**
   * The same replica, whose calls without a deadline of their own end by this one. Where they are
   * calls of another process they fail with {@code deadline_exceeded} then; in one process they are
   * short.
   */
  default ShardReader within(Deadline deadline) {
    return this;
  }

  /** Whether the replica is being compacted, which slows it down. */
  default boolean isCompacting() {
    return false;
  }

  /** Whether the text index is so far behind that writes of the shard should wait. */
  default boolean isTextOverloaded() {
    return false;
  }

  /** Whether so many vectors wait for the graph that imports into the shard should slow down. */
  default boolean isGraphOverloaded() {
    return false;
  }

  /** Whether vectors wait for a bulk build of the graph. */
  default boolean isGraphPostponed() {
    return false;
  }

  /** Whether its patches have repeated much metadata, for lack of a feature level. */
  default boolean wantsToShareMetadata() {
    return false;
  }

  /** The fields that have no index, and for which a filter has read many records. */
  default List<String> slowFields() {
    return List.of();
  }

  /** Vectors that every search scans because they wait for the graph; 0 in another process. */
  default int unlinkedVectors() {
    return 0;
  }

  /** The records that it has now; 0 in another process. */
  default int localRecords() {
    return 0;
  }

  /** The records that wait for the vectors of their texts, by column. It never blocks. */
  default Map<String, Integer> pending() {
    return Map.of();
  }

  /**
   * The records of one tenant of a collection with tenancy, as if the shard had no others. Ids are
   * those that its clients use; this reader's own are the stored ones.
   */
  RecordReader ofTenant(String tenant);

  /** The most rows that a search of the tenant goes through, as far as that is known at once. */
  default int rowsOfTenant(String tenant) {
    return Integer.MAX_VALUE;
  }

  /**
   * Records by ascending id (bytes of UTF-8) after {@code afterId}, at most {@code limit}; fewer
   * also where {@link LargeRecords} fill the page.
   */
  List<RecordView> scroll(
      Optional<Filter> filter, Optional<String> afterId, int limit, long asOf, Include include);

  /**
   * The same, ending at a deadline, as a filter on words may have to analyse each record. A replica
   * in another process gets the deadline by {@link #within}.
   */
  @Override
  default List<RecordView> scroll(
      Optional<Filter> filter,
      Optional<String> afterId,
      int limit,
      long asOf,
      Include include,
      Deadline deadline) {
    return scroll(filter, afterId, limit, asOf, include);
  }

  /** Records by ascending version; those of one version are always in the same order. */
  List<RecordView> byVersion(VersionPage page, long asOf);

  /** How many records match. */
  long count(Optional<Filter> filter, long asOf);

  /** The same, ending at a deadline as a scroll does. */
  @Override
  default long count(Optional<Filter> filter, long asOf, Deadline deadline) {
    return count(filter, asOf);
  }

  /**
   * Position of the first of the records that has so many versions or more, 1 at least, which the
   * time-travel window has not left behind, by what is applied so far; empty when none has.
   */
  OptionalInt firstWithVersions(List<String> ids, int versions);

  /**
   * A number of versions that {@link #firstWithVersions} finds no record for, by what is known
   * without asking another process.
   */
  default long versionsBound() {
    return Long.MAX_VALUE;
  }

  /**
   * Number of operations applied to the shard up to S. For a root shard it is a function of the log
   * alone; replicas of a child may count different operations from before its split.
   */
  long operationsApplied(long asOf);

  /** The same, if that is known without asking another process. */
  default OptionalLong operationsAppliedIfKnown(long asOf) {
    return OptionalLong.of(operationsApplied(asOf));
  }

  /**
   * A timestamp after which no record of the shard has changed, up to S, if one is known without
   * asking another process.
   */
  default OptionalLong unchangedSince(long asOf) {
    return OptionalLong.empty();
  }

  /**
   * What became of the operations of the log record with that stamp which belong to this shard, in
   * the order of the record; empty when the stamp is unknown. The frontier must have passed the
   * stamp. {@code snapshot_expired} when what became of them is no longer kept.
   */
  Optional<List<OperationOutcome>> outcomes(long stamp);

  /** Keeps the safe point at or below {@code stamp} until closed. */
  Pin pin(long stamp);

  ShardStats stats();

  /** Undoes {@link #pin}; idempotent. */
  interface Pin extends AutoCloseable {
    @Override
    void close();
  }
}
