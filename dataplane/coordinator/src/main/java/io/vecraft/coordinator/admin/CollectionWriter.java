package io.vecraft.coordinator.admin;

import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.admin.CollectionAdmin.Alteration;
import io.vecraft.coordinator.admin.CollectionAdmin.Changed;
import io.vecraft.coordinator.admin.CollectionAdmin.Created;
import io.vecraft.coordinator.admin.CollectionAdmin.Dropped;
import io.vecraft.coordinator.append.Appender;
import io.vecraft.coordinator.append.Appender.Outcome;
import io.vecraft.coordinator.append.CapacityLimit;
import io.vecraft.coordinator.append.LevelRaiser;
import io.vecraft.coordinator.append.MovedRetry;
import io.vecraft.coordinator.append.ShardAnnouncer;
import io.vecraft.coordinator.append.ShardIds;
import io.vecraft.coordinator.append.SystemAppender;
import io.vecraft.coordinator.request.RequestDigest;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.journal.api.AutoLayout;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.proto.journal.AlterCollection;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.DropCollection;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.TraceRequest;
import io.vecraft.proto.journal.TracedRecord;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes changes of collections. Each has two steps: SYSTEM decides, then the collection's
 * partitions get records that open or fence its shards. Safe for concurrent use.
 *
 * <p>Invariant: a crash between the steps loses nothing. The second step is repeated by the same
 * request, by a request with the same definition, and by a write that finds its shard closed.
 */
final class CollectionWriter {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionWriter.class);
  private static final int ALTER_ATTEMPTS = 8;
  private static final int TRACE_LIMIT = 100;

  private final ClusterAccess cluster;
  private final SystemAppender system;
  private final ShardAnnouncer announcer;
  private final CapacityLimit capacity;
  private final LevelRaiser levels;
  private final TextRevisions revisions;

  CollectionWriter(ClusterAccess cluster, SystemAppender system, LevelRaiser levels) {
    this.cluster = cluster;
    this.system = system;
    this.announcer = new ShardAnnouncer(new Appender(cluster.journal()));
    this.capacity = new CapacityLimit(cluster);
    this.levels = levels;
    this.revisions = new TextRevisions(levels);
  }

  Created create(WriteContext context, Creation creation) {
    CollectionDefinition complete = creation.complete();
    Catalog catalog = cluster.catalogs().current();
    if (catalog.featureLevel() < FeatureLevels.DOCUMENTS) {
      catalog = cluster.catalogs().refresh();
    }
    // A repeated creation raises no level, so that the way back to an earlier release stays open.
    boolean auto = catalog.featureLevel() >= FeatureLevels.AUTO_LAYOUT;
    CollectionDefinition revised = complete;
    if (catalog.collection(complete.getName()).isEmpty()) {
      capacity.check(context, complete);
      revised = revisions.ofNew(context, complete);
      levels.require(context, FeatureLevels.need(complete));
      auto = creation.leavesLayoutOpen() && raisesToAuto(context, complete.getName());
      levels.raiseForCluster(context);
    } else if (catalog.featureLevel() < FeatureLevels.need(complete).level()) {
      return existing(context, creation);
    }
    CollectionDefinition stored =
        auto && creation.leavesLayoutOpen()
            ? revised.toBuilder().setLayout(AutoLayout.NAME).build()
            : revised;
    Operation create =
        Operation.newBuilder()
            .setCreateCollection(CreateCollection.newBuilder().setDefinition(stored))
            .build();
    // The digest is that of the request: a retry may find another default.
    ByteString digest = DefinitionDigest.ofCreation(complete);
    Outcome outcome = system.append(context, create, digest);
    if (outcome instanceof Outcome.Failed(VecraftException error)) {
      if (error.code() != ErrorCode.COLLECTION_EXISTS
          || cluster.catalogs().refresh().isAlias(complete.getName())) {
        throw error;
      }
      return existing(context, creation);
    }
    Outcome.Journaled made = outcome.orThrow();
    CollectionState state =
        cluster
            .catalogs()
            .refresh()
            .collection(made.collectionId())
            .orElseThrow(() ->
                new VecraftException(
                    ErrorCode.COLLECTION_NOT_FOUND,
                    "collection " + complete.getName() + " was made and has been dropped since",
                    "name"));
    return new Created(state, true, Math.max(made.stamp(), open(context, state)));
  }

  private boolean raisesToAuto(WriteContext context, String name) {
    Optional<String> obstacle = levels.raise(context, FeatureLevels.AUTO_LAYOUT);
    obstacle.ifPresent(why -> LOG.info("collection {} gets the layout compact: {}", name, why));
    return obstacle.isEmpty();
  }

  private Created existing(WriteContext context, Creation creation) {
    CollectionDefinition wanted = creation.complete();
    Catalog catalog = cluster.catalogs().refresh();
    CollectionState state = catalog.requireCollection(wanted.getName());
    CollectionDefinition present = state.getDefinition();
    // A client that only needs it to exist need not own it.
    if (!wanted.getOwner().isEmpty() && !present.getOwner().equals(wanted.getOwner())) {
      throw new VecraftException(
          ErrorCode.COLLECTION_EXISTS,
          "collection %s exists and is not owned by %s, but %s"
              .formatted(
                  wanted.getName(),
                  wanted.getOwner(),
                  present.getOwner().isEmpty() ? "without an owner" : "by " + present.getOwner()),
          "name");
    }
    // What may be altered later is compared as it is now: the answer is about what exists.
    List<String> differences = creation.differences(present);
    if (!differences.isEmpty()) {
      throw new VecraftException(
          ErrorCode.COLLECTION_EXISTS,
          "collection %s exists with another definition: it differs in %s"
                  .formatted(wanted.getName(), String.join(", ", differences))
              + ((!present.getEmbeddingJson().isEmpty() || present.getDimension() == 0)
                      && !wanted.getEmbeddingJson().isEmpty()
                      && differences.stream().anyMatch(one -> one.startsWith("embedding"))
                  ? "; to change the model, set standby_embedding (prepare_embedding in Python)"
                  : ""),
          "name");
    }
    return new Created(state, false, Math.max(state.getSchemaStamp(), open(context, state)));
  }

  Changed alter(WriteContext context, Optional<String> owner, String name, Alteration alteration) {
    ByteString digest = DefinitionDigest.ofChange(name, alteration);
    for (int attempt = 1; attempt <= ALTER_ATTEMPTS; attempt++) {
      CollectionState state = cluster.catalogs().refresh().requireCollection(name);
      requireOwner(state.getDefinition(), owner);
      CollectionDefinition changed =
          SearchRules.stamped(
              state,
              revisions.ofChanged(context, state.getDefinition(), alteration),
              () -> open(context, state));
      changed = EmbeddingRules.altered(state, changed, alteration);
      if (changed.equals(state.getDefinition())) {
        return opened(context, state, state.getSchemaStamp());
      }
      Operation alter =
          Operation.newBuilder()
              .setCollectionId(state.getId())
              .setSchemaStamp(state.getSchemaStamp())
              .setAlterCollection(
                  AlterCollection.newBuilder()
                      .setCollectionId(state.getId())
                      .setDefinition(changed))
              .build();
      switch (system.append(context, alter, digest)) {
        case Outcome.Journaled j -> {
          return opened(context, cluster.catalogs().refresh().requireCollection(name), j.stamp());
        }
        case Outcome.Failed(VecraftException error) -> {
          if (error.code() != ErrorCode.MOVED) {
            throw error;
          }
        }
      }
    }
    throw new VecraftException(
        ErrorCode.UNAVAILABLE, "collection " + name + " keeps being changed by others");
  }

  /** Opens the shards in their partitions; a shard that is moving, once it has arrived. */
  long open(WriteContext context, CollectionState state) {

    CollectionState now = state;
    for (int attempt = 1; ; attempt++) {
      List<Integer> shards = ShardIds.heads(now);
      try {
        return announcer.open(context, now, shards);
      } catch (VecraftException e) {
        if (e.code() != ErrorCode.MOVED) {
          throw e;
        }
        if (MovedRetry.ends(attempt, now, shards)) {
          // SYSTEM has decided, so nothing is undone: a retry repeats this step.
          throw new VecraftException(
              ErrorCode.OUTCOME_UNKNOWN,
              "not all partitions take the collection yet: %s; retry with the same request id"
                  .formatted(e.reason()));
        }
        context.deadline().check("telling the partitions of the collection");
        String name = now.getDefinition().getName();
        now =
            cluster.catalogs().refresh().collection(now.getId()).orElseThrow(() -> notFound(name));
        MovedRetry.pause(attempt);
      }
    }
  }

  private Changed opened(WriteContext context, CollectionState state, long stamp) {
    return new Changed(state, Math.max(stamp, open(context, state)));
  }

  Dropped drop(WriteContext context, Optional<String> owner, String name) {
    Catalog catalog = cluster.catalogs().refresh();
    Optional<CollectionState> state = catalog.collection(name);
    Collection<Integer> partitions = catalog.partitions().data();
    long id;
    if (state.isPresent()) {
      requireOwner(state.get().getDefinition(), owner);
      id = state.get().getId();
      partitions =
          state.get().getPlacementsList().stream()
              .flatMap(ShardHomes::partitions)
              .distinct()
              .toList();
    } else {
      // The first attempt may have ended between the SYSTEM record and the fences.
      // Otherwise the catalog says why the name is none of a collection.
      id = droppedBy(context).orElseGet(() -> catalog.requireCollection(name).getId());
    }
    Operation drop =
        Operation.newBuilder()
            .setCollectionId(id)
            .setDropCollection(DropCollection.newBuilder().setCollectionId(id))
            .build();
    long stamp =
        system.append(context, drop, RequestDigest.ofTexts("drop", name)).orThrow().stamp();
    if (cluster.catalogs().refresh().collection(id).isPresent()) {
      // A retry: its first attempt dropped an earlier collection of this name, and this one stays.
      id = droppedBy(context).orElseThrow(() -> notFound(name));
      partitions = catalog.partitions().data();
    }
    long fenced = announcer.fence(context, id, partitions);
    return new Dropped(id, Math.max(stamp, fenced));
  }

  private OptionalLong droppedBy(WriteContext context) {
    return cluster
        .journal()
        .trace(
            TraceRequest.newBuilder()
                .setRequestId(context.requestId())
                .setPrincipal(context.principal())
                .setLimit(TRACE_LIMIT)
                .addPartitions(Partitions.SYSTEM)
                .build())
        .getRecordsList()
        .stream()
        .map(TracedRecord::getRecord)
        .filter(r -> r.getPrincipal().equals(context.principal()))
        .flatMap(r -> r.getOperationsList().stream())
        .filter(Operation::hasDropCollection)
        .mapToLong(o -> o.getDropCollection().getCollectionId())
        .findFirst();
  }

  /** A collection with an owner is changed by its owner alone. */
  private static void requireOwner(CollectionDefinition definition, Optional<String> owner) {
    if (!definition.getOwner().isEmpty() && !owner.equals(Optional.of(definition.getOwner()))) {
      throw new VecraftException(
          ErrorCode.COLLECTION_OWNED,
          "collection %s is owned by %s: change it there"
              .formatted(definition.getName(), definition.getOwner()),
          "collection");
    }
  }

  private static VecraftException notFound(String name) {
    return new VecraftException(
        ErrorCode.COLLECTION_NOT_FOUND, "no collection " + name, "collection");
  }
}
