package io.vecraft.journal.log.partition;

import com.google.common.collect.TreeBasedTable;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.journal.api.OperationEffect;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.journal.log.partition.Decision.Rejected;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.OwnedShard;
import io.vecraft.proto.journal.PartitionRole;
import io.vecraft.proto.journal.PartitionSnapshot;
import io.vecraft.proto.journal.SealedEpoch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Who may write to a partition: the shards that are open in it with their epochs and schemas, those
 * that were and are sealed, and the collections that are fenced for good.
 *
 * <p>A shard at its first epoch is opened by whoever finds it closed. At a later one it comes from
 * another partition, which has sealed it, and is opened by whoever has handed over what that
 * remembers. A seal holds for its epoch and all before.
 *
 * <p>TRANSACTION owns no shards; an {@code OpenShard} there only sets the oldest schema that it
 * takes operations of the collection under.
 */
final class Fences {
  private static final int FIRST_EPOCH = 1;

  private final PartitionRole role;
  private final Map<Shard, Owned> shards = new HashMap<>();
  private final TreeSet<Long> fenced = new TreeSet<>();

  /** When each epoch of a shard was sealed here. */
  private final TreeBasedTable<Shard, Integer, Long> seals = TreeBasedTable.create();

  Fences(PartitionRole role) {
    this.role = role;
  }

  /** The reason to refuse the operations, if there is one. */
  Optional<Decision> refuse(List<Operation> operations) {
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      Optional<String> reason =
          switch (operation.getKindCase()) {
            case OPEN_SHARD -> refuseOpen(operation);
            case SEAL_SHARD -> refuseSeal(operation);
            case REMEMBER_REQUESTS -> refuseRequests(operation);
            default ->
                OperationEffect.writesRecord(operation) ? refuseWrite(operation) : Optional.empty();
          };
      if (reason.isPresent()) {
        return Optional.of(new Rejected(ErrorCode.MOVED, reason.get(), "operations[" + i + "]"));
      }
    }
    return Optional.empty();
  }

  /**
   * The reason not to answer writes as the duplicate of a record. One from after the end of their
   * epoch may lack those of a child that was detached then.
   */
  Optional<Decision> refuseDuplicate(List<Operation> operations, long recordStamp) {
    for (Operation operation : operations) {
      Owned owned = shards.get(shard(operation));
      if (role != PartitionRole.DATA || owned == null || !OperationEffect.writesRecord(operation)) {
        continue;
      }
      int epoch = operation.getShardEpoch();
      boolean ended = epoch < owned.epoch || (epoch == owned.epoch && owned.sealed);
      if (ended && recordStamp > seals.row(shard(operation)).getOrDefault(epoch, 0L)) {
        return Optional.of(
            new Rejected(
                ErrorCode.MOVED, "the request was written at a later epoch", "request_id"));
      }
    }
    return Optional.empty();
  }

  /** A deposed controller may hand over requests that came after the child was detached. */
  private Optional<String> refuseRequests(Operation operation) {
    if (fenced.contains(operation.getCollectionId())) {
      return Optional.of(fencedNow(operation));
    }
    Owned owned = shards.get(shard(operation));
    return owned != null
            && operation.getShardEpoch() != 0
            && owned.epoch >= operation.getShardEpoch()
        ? Optional.of(laterThan(operation, owned))
        : Optional.empty();
  }

  private Optional<String> refuseWrite(Operation operation) {
    long collection = operation.getCollectionId();
    if (fenced.contains(collection)) {
      return Optional.of(fencedNow(operation));
    }
    Owned owned = shards.get(shard(operation));
    if (role == PartitionRole.DATA) {
      if (owned == null) {
        return Optional.of(
            "shard %d of collection %d is not open"
                .formatted(ShardFamilies.head(operation), collection));
      }
      if (owned.sealed) {
        return Optional.of(sealedNow(operation, owned));
      }
      if (owned.epoch != operation.getShardEpoch()) {
        return Optional.of(
            "shard %d of collection %d is at epoch %d, not %d"
                .formatted(
                    ShardFamilies.head(operation),
                    collection,
                    owned.epoch,
                    operation.getShardEpoch()));
      }
    }
    return owned != null && operation.getSchemaStamp() < owned.schemaStamp
        ? Optional.of("the schema of collection " + collection + " has changed")
        : Optional.empty();
  }

  private Optional<String> refuseOpen(Operation operation) {
    if (fenced.contains(operation.getCollectionId())) {
      return Optional.of(fencedNow(operation));
    }
    Owned owned = shards.get(shard(operation));
    int epoch = operation.getOpenShard().getEpoch();
    if (owned != null && epoch < owned.epoch) {
      return Optional.of(laterThan(operation, owned));
    }
    if (owned != null && epoch == owned.epoch) {
      return owned.sealed ? Optional.of(sealedNow(operation, owned)) : Optional.empty();
    }
    return epoch > FIRST_EPOCH && !operation.getOpenShard().getHandedOver()
        ? Optional.of(
            "shard %d of collection %d is not handed over at epoch %d yet"
                .formatted(ShardFamilies.head(operation), operation.getCollectionId(), epoch))
        : Optional.empty();
  }

  private Optional<String> refuseSeal(Operation operation) {
    Owned owned = shards.get(shard(operation));
    return owned != null && operation.getSealShard().getEpoch() < owned.epoch
        ? Optional.of(laterThan(operation, owned))
        : Optional.empty();
  }

  private static String fencedNow(Operation operation) {
    return "collection " + operation.getCollectionId() + " is fenced";
  }

  private static String sealedNow(Operation operation, Owned owned) {
    return "shard %d of collection %d is sealed at epoch %d"
        .formatted(ShardFamilies.head(operation), operation.getCollectionId(), owned.epoch);
  }

  private static String laterThan(Operation operation, Owned owned) {
    return "shard %d of collection %d is at epoch %d"
        .formatted(ShardFamilies.head(operation), operation.getCollectionId(), owned.epoch);
  }

  void open(Operation operation) {
    var opened =
        new Owned(
            operation.getOpenShard().getEpoch(), operation.getOpenShard().getSchemaStamp(), false);
    shards.merge(
        shard(operation),
        opened,
        (a, b) -> new Owned(b.epoch, Math.max(a.schemaStamp, b.schemaStamp), false));
  }

  void seal(Operation operation) {
    if (!fenced.contains(operation.getCollectionId())) {
      var sealed = new Owned(operation.getSealShard().getEpoch(), 0, true);
      shards.merge(shard(operation), sealed, (a, b) -> new Owned(b.epoch, a.schemaStamp, true));
    }
  }

  /** Keeps the timestamp of a seal for {@link #refuseDuplicate}. */
  void sealedAt(Operation seal, long stamp) {
    if (shards.containsKey(shard(seal))) {
      seals.row(shard(seal)).putIfAbsent(seal.getSealShard().getEpoch(), stamp);
    }
  }

  void fence(long collection) {
    seals.rowKeySet().removeIf(s -> s.collection == collection);
    fenced.add(collection);
    shards.keySet().removeIf(s -> s.collection == collection);
  }

  void save(PartitionSnapshot.Builder snapshot) {
    new TreeMap<>(shards)
        .forEach((shard, owned) ->
            snapshot.addShards(
                OwnedShard.newBuilder()
                    .setCollectionId(shard.collection)
                    .setShard(shard.number)
                    .setEpoch(owned.epoch)
                    .setSchemaStamp(owned.schemaStamp)
                    .setSealed(owned.sealed)
                    .addAllSeals(sealsOf(shard))));
    snapshot.addAllFencedCollections(fenced);
  }

  private List<SealedEpoch> sealsOf(Shard shard) {
    return seals.row(shard).entrySet().stream()
        .map(seal ->
            SealedEpoch.newBuilder().setEpoch(seal.getKey()).setStamp(seal.getValue()).build())
        .toList();
  }

  void restore(PartitionSnapshot snapshot) {
    for (OwnedShard s : snapshot.getShardsList()) {
      var shard = new Shard(s.getCollectionId(), s.getShard());
      s.getSealsList().forEach(seal -> seals.put(shard, seal.getEpoch(), seal.getStamp()));
      shards.put(shard, new Owned(s.getEpoch(), s.getSchemaStamp(), s.getSealed()));
    }
    fenced.addAll(snapshot.getFencedCollectionsList());
  }

  private Shard shard(Operation operation) {
    int number = role == PartitionRole.DATA ? ShardFamilies.head(operation) : 0;
    return new Shard(operation.getCollectionId(), number);
  }

  private record Shard(long collection, int number) implements Comparable<Shard> {
    @Override
    public int compareTo(Shard other) {
      return Comparator.comparingLong(Shard::collection)
          .thenComparingInt(Shard::number)
          .compare(this, other);
    }
  }

  private record Owned(int epoch, long schemaStamp, boolean sealed) {}
}
