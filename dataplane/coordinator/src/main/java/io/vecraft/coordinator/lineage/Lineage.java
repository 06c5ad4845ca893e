package io.vecraft.coordinator.lineage;

import io.vecraft.common.Deadline;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Who wrote what, when, by which request: read from the journal. Safe for concurrent use. */
public interface Lineage {

  /**
   * What a request did; {@code request_not_found} when the journal does not know it.
   *
   * @param visible operations that the caller may see; the principal and the trace id are those of
   *     the first record that has one, since two callers may have used one id
   */
  RequestTrace operation(String requestId, Predicate<DecidedOperation> visible);

  /**
   * A page of the same, for a request of any size. A page has whole records of one principal, so it
   * may have more operations than the limit, or fewer. Pages are not in the order of stamps.
   */
  RequestTrace operation(String requestId, Predicate<DecidedOperation> visible, Page page);

  /**
   * Which operations of a request are wanted.
   *
   * @param limit the page ends with the record that reaches this number of operations
   * @param cursor of the page before; empty for the first
   */
  record Page(int limit, Optional<String> cursor) {}

  /** The name of a collection; if it has been dropped, its last one. */
  Optional<String> collectionName(long collectionId);

  /** The partitions of the journal. */
  StatusResponse status();

  /** Records of a partition from an offset on, at most {@code limit}. */
  PullResponse records(int partition, long fromOffset, int limit);

  /**
   * Decided records in stamp order, those above {@code afterStamp}, without end.
   *
   * @param collection only records that touch it
   * @param tenant only operations on its records, and those on the collection itself; needed
   *     exactly if the collection has tenancy
   * @param afterStamp where to resume; 0 for the beginning
   */
  Tail tail(Optional<String> collection, Optional<String> tenant, long afterStamp);

  /** The same without a tenant. */
  default Tail tail(Optional<String> collection, long afterStamp) {
    return tail(collection, Optional.empty(), afterStamp);
  }

  /** A position in the decided records. For one thread. */
  interface Tail extends AutoCloseable {
    /**
     * The next records, at least one; waits for them until the deadline, then answers with none.
     */
    List<DecidedRecord> next(Deadline deadline);

    @Override
    void close();
  }

  /**
   * What one request did.
   *
   * @param requestId id of the request
   * @param principal who sent it, or empty
   * @param traceId of the request, or empty
   * @param operations in the order of stamps
   * @param cursor of the next page, if there is one
   */
  record RequestTrace(
      String requestId,
      String principal,
      String traceId,
      List<DecidedOperation> operations,
      Optional<String> cursor) {}

  /**
   * One record of the journal with the outcomes of its operations.
   *
   * @param partition where it is
   * @param offset in the partition
   * @param stamp its place in the order
   * @param requestId request that it belongs to
   * @param principal who sent the request
   * @param operations in the order of the record
   */
  record DecidedRecord(
      int partition,
      long offset,
      long stamp,
      String requestId,
      String principal,
      List<DecidedOperation> operations) {}

  /**
   * One operation and what became of it.
   *
   * @param collectionId id of the collection, 0 where there is none
   * @param collection its name, empty when it is gone, except for its creation and its drop
   * @param tenant of the record, empty without tenancy
   * @param id of the record, empty for operations on collections and keys
   * @param kind {@code upsert}, {@code patch}, {@code delete}, {@code create_collection}, ...
   * @param outcome {@code written}, {@code created}, {@code updated}, {@code deleted}, {@code
   *     conflict}, {@code not_found}, {@code aborted}, {@code pending} while not decided here, or
   *     {@code expired} when what became of it is no longer kept
   * @param partition where it is
   * @param offset in the partition
   * @param stamp its place in the order
   * @param shard of the collection, -1 where there is none
   * @param appliedBy names of the storage nodes that have applied it
   */
  record DecidedOperation(
      long collectionId,
      String collection,
      String tenant,
      String id,
      String kind,
      String outcome,
      int partition,
      long offset,
      long stamp,
      int shard,
      List<String> appliedBy) {}
}
