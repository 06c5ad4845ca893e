package io.vecraft.coordinator.write;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.admin.DefinitionRules;
import io.vecraft.coordinator.append.Appender;
import io.vecraft.coordinator.append.MovedRetry;
import io.vecraft.coordinator.append.ShardAnnouncer;
import io.vecraft.coordinator.read.QueryCoordinator;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds the collections that writes name, and follows them when they change. */
public final class CollectionRouter {
  /** The part of a request that makes the collection; chunks of deletes count from 1. */
  public static final int MAKING = 0;

  private final ClusterAccess cluster;
  private final CollectionAdmin admin;
  private final ShardAnnouncer opener;
  private final int metadataBytesMax;

  CollectionRouter(
      ClusterAccess cluster, CollectionAdmin admin, ShardAnnouncer opener, int metadataBytesMax) {
    this.metadataBytesMax = metadataBytesMax;
    this.cluster = cluster;
    this.admin = admin;
    this.opener = opener;
  }

  /** The collection of a name or an alias as it is known; asked for once when it is not. */
  CollectionState find(WriteContext context, String name) {
    return cluster
        .catalogs()
        .current()
        .resolve(name)
        .filter(found -> context.accepts(name, found))
        .orElseGet(() -> newest(context, name));
  }

  /** The collection of a name or an alias as it is now. */
  CollectionState newest(WriteContext context, String name) {
    return context.check(name, cluster.catalogs().refresh().requireResolved(name));
  }

  /** As {@link #find}, but the default collection is made for its first vector. */
  CollectionState findOrMake(WriteContext context, String name, List<? extends WriteItem> items) {
    try {
      return find(context, name);
    } catch (VecraftException e) {
      boolean makes =
          e.code() == ErrorCode.COLLECTION_NOT_FOUND
              && name.equals(QueryCoordinator.DEFAULT_COLLECTION)
              && context.tenant().isEmpty();
      for (int i = 0; makes && i < items.size(); i++) {
        if (items.get(i) instanceof WriteItem.Upsert upsert && upsert.vector().length > 0) {
          return makeDefault(context, upsert.vector().length, items);
        }
      }
      throw e;
    }
  }

  private CollectionState makeDefault(
      WriteContext context, int dimension, List<? extends WriteItem> items) {
    CollectionDefinition definition =
        CollectionDefinition.newBuilder()
            .setName(QueryCoordinator.DEFAULT_COLLECTION)
            .setDimension(dimension)
            .build();
    // A request that is refused must not leave a collection behind.
    context.check(
        definition.getName(), CollectionState.newBuilder().setDefinition(definition).build());
    var validation = new WriteValidation(DefinitionRules.complete(definition), metadataBytesMax);
    for (int i = 0; i < items.size(); i++) {
      var unused = validation.checked(items.get(i), "vectors[" + i + "]");
    }
    try {
      return admin.create(context.part(MAKING), definition).state();
    } catch (VecraftException e) {
      if (e.code() != ErrorCode.COLLECTION_EXISTS) {
        throw e;
      }
      return newest(context, definition.getName());
    }
  }

  /**
   * After a partition has answered {@code moved}: the collection as it is now. When nothing is
   * newer than what was used, its partitions have not been told of it: then they are, but of shards
   * that are on their way, which only control opens.
   *
   * @param name as the request has it; it may stand for another collection by now
   * @param shards those that the answer was about
   */
  CollectionState again(
      WriteContext context,
      String name,
      CollectionState used,
      Collection<Integer> shards,
      int attempt) {
    Appender.requireTime(context.deadline());
    CollectionState now = newest(context, name);
    if (now.equals(used)) {
      List<Integer> closed = shards.stream().filter(s -> !MovedRetry.isMoving(now, s)).toList();
      if (!closed.isEmpty()) {
        open(context, now, closed);
      }
      MovedRetry.pause(attempt);
    }
    return now;
  }

  private void open(WriteContext context, CollectionState now, List<Integer> shards) {
    try {
      var unused = opener.open(context, now, shards);
    } catch (VecraftException e) {
      // Dropped, or on their way since: the catalog will say so.
      if (e.code() != ErrorCode.MOVED) {
        throw e;
      }
    }
  }

  /** The collection as it is now, if that is newer than what was used. */
  Optional<CollectionState> newer(WriteContext context, String name, CollectionState used) {
    return cluster
        .catalogs()
        .refresh()
        .resolve(name)
        .map(now -> context.check(name, now))
        .filter(now -> !now.equals(used));
  }
}
