package io.vecraft.storage.replay;

import io.vecraft.common.Deadline;
import io.vecraft.common.Waits;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.GetOffsetRequest;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PullRequest;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.SiblingRecords;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.roaringbitmap.RoaringBitmap;

/** Finds in TRANSACTION the {@link SiblingRecords} of a child. Not thread-safe. */
public final class SiblingScan {
  private static final int PULL_RECORDS = 1_000;
  private static final long PULL_BYTES = 8L << 20;
  private static final long CLOSE_MS = 10_000;

  private static final Waits.Errors NO_ANSWER =
      Waits.Errors.of(
          ErrorCode.UNAVAILABLE,
          "the journal does not answer",
          ErrorCode.UNAVAILABLE,
          "the journal");

  private final CollectionState collection;
  private final ShardPlacement child;
  private final HashRange ofRoot;
  private final RoaringBitmap hashes = new RoaringBitmap();
  private boolean needed;

  public SiblingScan(CollectionState collection, ShardPlacement child) {
    this.collection = collection;
    this.child = child;
    this.ofRoot = ShardHash.range(collection, collection.getPlacements(ShardSplits.root(child)));
  }

  /** Adds the records from an offset up to the beginning of the split. */
  public SiblingScan read(JournalApi journal, long fromOffset) {
    long until = child.getOrigin().getBegunStamp();
    var pull =
        PullRequest.newBuilder()
            .setPartition(Partitions.TRANSACTION)
            .setFromOffset(fromOffset)
            .setMaxRecords(PULL_RECORDS)
            .setMaxBytes(PULL_BYTES);
    OptionalLong last = OptionalLong.empty();
    while (last.isEmpty() || pull.getFromOffset() <= last.getAsLong()) {
      PullResponse response = journal.pull(pull.build());
      List<Record> records = response.getRecordsList();
      records.forEach(this::add);
      if (response.getClosedStamp() >= until
          || (!records.isEmpty() && records.getLast().getStamp() > until)) {
        break;
      }
      if (records.isEmpty() && last.isPresent()) {
        throw new VecraftException(
            ErrorCode.UNAVAILABLE,
            "record %d of TRANSACTION cannot be read".formatted(pull.getFromOffset()));
      }
      if (records.isEmpty()) {
        last = OptionalLong.of(close(journal, until));
      }
      pull.setFromOffset(Math.max(pull.getFromOffset(), response.getNextOffset()));
    }
    return this;
  }

  /** Returns an offset after which all records are later than the timestamp. */
  private static long close(JournalApi journal, long stamp) {
    var request =
        GetOffsetRequest.newBuilder().setPartition(Partitions.TRANSACTION).setCloseAtLeast(stamp);
    return Waits.await(
            journal.getOffset(request.build()), Deadline.afterMillis(CLOSE_MS), NO_ANSWER)
        .getOffset();
  }

  /** Adds a record of TRANSACTION. */
  public void add(Record record) {
    List<Operation> writes =
        record.getOperationsList().stream().filter(OperationEffect::writesRecord).toList();
    if (record.getStamp() > child.getOrigin().getBegunStamp()
        || writes.size() < 2
        || writes.stream().noneMatch(OperationEffect::isConditional)
        || writes.stream().anyMatch(write -> write.getCollectionId() != collection.getId())) {
      return;
    }
    boolean tenancy = collection.getDefinition().getTenancy();
    long[] all =
        writes.stream().mapToLong(w -> RecordHashes.of(tenancy, OperationEffect.id(w))).toArray();
    if (Arrays.stream(all).allMatch(hash -> RecordHashes.contains(ofRoot, hash))) {
      // Also without a record of the child: a later transaction may depend on this one.
      long[] foreign =
          Arrays.stream(all)
              .filter(hash -> !RecordHashes.contains(child.getOrigin().getHashes(), hash))
              .toArray();
      Arrays.stream(foreign).forEach(hash -> hashes.add((int) hash));
      needed |= foreign.length > 0 && foreign.length < all.length;
    }
  }

  /** Gives the empty state of the child its sibling records, if it needs any. */
  public void giveTo(ShardState state) {
    if (needed) {
      state.follow(new SiblingRecords(state.id(), hashes, child.getOrigin().getBegunStamp()));
    }
  }
}
