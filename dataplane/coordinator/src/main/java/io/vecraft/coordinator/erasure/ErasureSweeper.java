package io.vecraft.coordinator.erasure;

import com.google.common.collect.Lists;
import io.vecraft.common.Deadline;
import io.vecraft.coordinator.Barriers;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.Appender;
import io.vecraft.coordinator.append.LevelGate;
import io.vecraft.coordinator.append.ShardAnnouncer;
import io.vecraft.coordinator.expiry.ExpirySweeper;
import io.vecraft.coordinator.request.Operations;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.RequestIds;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.DropCollection;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.EraseScope;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.storage.read.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes the records that an erasure hides, or drops its collection. A delete names the version,
 * so a record that was written again stays, and several gateways do no harm. Safe for concurrent
 * use.
 */
final class ErasureSweeper {

  private static final int NOTICES_PER_RECORD = 20;

  private final ClusterAccess cluster;
  private final Appender appender;
  private final ShardAnnouncer announcer;
  private final RequestIds requestIds = RequestIds.secure();

  ErasureSweeper(ClusterAccess cluster, LevelGate levels) {
    this.cluster = cluster;
    this.appender = new Appender(cluster.journal(), levels);
    this.announcer = new ShardAnnouncer(appender);
  }

  /** Returns once a read after the erasure has found none of its records. */
  void sweep(Erase erase, Deadline deadline) {
    long id = erase.getCollectionId();
    Optional<CollectionState> collection = cluster.catalogs().refresh().collection(id);
    notifyFollowers(erase, deadline);
    while (collection.isPresent()) {
      if (erase.getScope() == EraseScope.ERASE_COLLECTION) {
        Operation drop =
            Operation.newBuilder()
                .setCollectionId(id)
                .setDropCollection(DropCollection.newBuilder().setCollectionId(id))
                .build();
        append(Partitions.SYSTEM, List.of(drop), deadline).orThrow();
      } else if (!deleteSome(collection.get(), erase.getTenant(), deadline)) {
        return;
      }
      collection = cluster.catalogs().refresh().collection(id);
    }
    // Without its fences a dropped collection could get further writes after the journal is cut.
    announcer.fence(context(deadline), id, cluster.catalogs().current().partitions().data());
  }

  private void notifyFollowers(Erase erase, Deadline deadline) {
    for (CollectionState state : FollowerNotices.states(cluster.catalogs().current(), erase)) {
      if (FollowerNotices.isFollower(cluster, state, erase, deadline)) {
        List<WriteItem.Upsert> notices = FollowerNotices.of(erase);
        for (List<WriteItem.Upsert> step : Lists.partition(notices, notices.size() - 1)) {
          step.stream()
              .collect(
                  Collectors.groupingBy(
                      item -> ShardHash.placementOf(state, item.id()).getPartition(),
                      Collectors.mapping(
                          item -> Operations.of(state, Optional.empty(), item),
                          Collectors.toList())))
              .forEach((partition, all) ->
                  Lists.partition(all, NOTICES_PER_RECORD)
                      .forEach(some -> append(partition, some, deadline).orThrow()));
        }
      }
    }
  }

  /** Returns whether there was anything to delete. */
  private boolean deleteSome(CollectionState collection, String tenant, Deadline deadline) {
    long asOf = barrier(cluster, collection, deadline);
    var tasks = ShardTasks.newBuilder();
    tasks.addTasksBuilder().getVersionsBuilder().setErasedMax(ExpirySweeper.STEP);
    boolean any = false;
    for (ShardId shard : shards(collection, tenant)) {
      List<Operation> deletes =
          cluster
              .replicas()
              .read(shard, asOf, deadline, reader -> reader.run(tasks.build(), asOf, deadline))
              .getResults(0)
              .getRecords()
              .getRecordsList()
              .stream()
              .map(record ->
                  Operations.deleteOf(
                      collection, Optional.empty(), record.getId(), record.getVersion()))
              .toList();
      if (!deletes.isEmpty()) {
        append(collection.getPlacements(shard.shard()).getPartition(), deletes, deadline).orThrow();
        any = true;
      }
    }
    return any;
  }

  /** Appends in the name of the database. */
  Appender.Outcome append(int partition, List<Operation> operations, Deadline deadline) {
    Append append =
        Append.newBuilder()
            .setRequestId(requestIds.next())
            .setRequestDigest(RequestDigest.ofTexts("erase"))
            .setPrincipal(Eraser.PRINCIPAL)
            .addAllOperations(operations)
            .build();
    return appender.append(partition, append, deadline);
  }

  private WriteContext context(Deadline deadline) {
    return new WriteContext(requestIds.next(), Eraser.PRINCIPAL, "", 0, deadline);
  }

  /** A timestamp above all that is acknowledged, which the shards of the collection can reach. */
  static long barrier(ClusterAccess cluster, CollectionState collection, Deadline deadline) {
    Set<Integer> partitions =
        ShardSplits.serving(collection).stream()
            .map(ShardPlacement::getPartition)
            .collect(Collectors.toSet());
    return cluster
        .barriers()
        .sync(new Barriers.Wanted(partitions, true, _ -> {}), deadline)
        .stamp();
  }

  /** The shards that serve a tenant; all for the empty name. */
  static List<ShardId> shards(CollectionState collection, String tenant) {
    return ShardSplits.serving(collection).stream()
        .map(ShardPlacement::getShard)
        .filter(shard -> tenant.isEmpty() || shard == ShardHash.shardOfKey(collection, tenant))
        .map(shard -> new ShardId(collection.getId(), shard))
        .toList();
  }
}
