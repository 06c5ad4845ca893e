package io.vecraft.edge.admin;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.admin.CollectionAdmin;
import io.vecraft.coordinator.read.CollectionDescription;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.Read;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.inference.embedding.EmbeddingProviders;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.catalog.ShardFamilies;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.read.StorageNodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Collections, for REST and gRPC alike. Calls block. Safe for concurrent use. */
public final class CollectionService {
  private final CollectionAdmin admin;
  private final QueryProcessor query;
  private final EmbeddingProviders embeddings;
  private final EmbeddingChanges changes;
  private final Supplier<Catalog> catalog;
  private final Supplier<? extends List<? extends StorageNodeView>> storage;
  private final Checks checks;

  public CollectionService(
      CollectionAdmin admin,
      QueryProcessor query,
      EmbeddingProviders embeddings,
      EmbeddingChanges changes,
      Supplier<Catalog> catalog,
      Supplier<? extends List<? extends StorageNodeView>> storage,
      Checks checks) {
    this.admin = admin;
    this.query = query;
    this.embeddings = embeddings;
    this.changes = changes;
    this.catalog = catalog;
    this.storage = storage;
    this.checks = checks;
  }

  /**
   * A collection after it was made or changed.
   *
   * @param description with the state of its shards where it is known yet
   * @param created whether the call made it
   * @param stamp what the session's next token holds
   */
  public record Changed(CollectionDescription description, boolean created, long stamp) {}

  public Changed create(Call call, String given, CollectionParams params) {
    call.permit().check(given);
    // A script that creates its collection at each start still runs once the name is an alias.
    String behind = admin.aliases().getOrDefault(given, given);
    // A caller without the right on that collection learns only that the name is taken.
    String name =
        call.owner().isEmpty() && call.permit().grantOn(behind).isPresent() ? behind : given;
    call.permit().check(name);
    Catalog known = catalog.get();
    if (known.collection(name).isEmpty()) {
      checks.limits().check(Limit.COLLECTIONS, known.collections().size() + 1L, "");
    }
    requirePool(known, name, params);
    params.checkReranker(embeddings, call.deadline());
    Optional<CollectionDefinition> present =
        known.collection(name).map(CollectionState::getDefinition);
    List<Warning> guesses = params.completeEmbedding(embeddings, present, call.deadline());
    CollectionDefinition definition =
        params.definition(name, embeddings).toBuilder().setOwner(call.owner().orElse("")).build();
    CollectionAdmin.Created done = admin.create(call.writeContext(), definition, params.named());
    return new Changed(warned(describe(call, done.state()), guesses), done.created(), done.stamp());
  }

  /**
   * The description with the warnings about the settings and the digest of its local model, and
   * with the progress of its standby.
   */
  public CollectionDescription withModelWarnings(CollectionDescription is) {
    return warned(
        changes.withProgress(is),
        embeddings.differences(is.state().getDefinition().getEmbeddingJson()));
  }

  /** The descriptions with the progress of their waiting records and of their standbys. */
  public List<CollectionDescription> withProgress(List<CollectionDescription> all) {
    return all.stream().map(changes::withProgress).toList();
  }

  private static CollectionDescription warned(CollectionDescription is, List<Warning> first) {
    List<Warning> warnings = Stream.concat(first.stream(), is.warnings().stream()).toList();
    return new CollectionDescription(is.state(), is.records(), is.shards(), warnings);
  }

  /** The local models that a new collection may name; none for a caller that can create none. */
  public List<String> models(Call call) {
    boolean mayCreate =
        call.principal().access().permissionsByRight().values().stream()
            .anyMatch(held -> held.contains(Permission.COLLECTION_MANAGE));
    return mayCreate ? embeddings.localModels() : List.of();
  }

  public AliasService aliases() {
    return new AliasService(admin, checks);
  }

  public Changed alter(Call call, String given, CollectionParams params) {
    call.permit().check(given);
    String name = admin.aliases().getOrDefault(given, given);
    call.permit().check(name);
    requirePool(catalog.get(), name, params);
    params.checkReranker(embeddings, call.deadline());
    var warnings = new ArrayList<Warning>();
    CollectionAdmin.Changed done =
        admin.alter(
            call.writeContext(),
            call.owner(),
            name,
            changes.complete(call, name, params.alteration(), warnings));
    return new Changed(warned(describe(call, done.state()), warnings), false, done.stamp());
  }

  /** A pool that a collection is to be in has a node, unless the collection is in it already. */
  private void requirePool(Catalog known, String name, CollectionParams params) {
    Optional<String> before = known.collection(name).map(c -> NodePool.of(c.getDefinition()));
    params
        .pool()
        .filter(pool -> !pool.equals(NodePool.SHARED) && !before.equals(Optional.of(pool)))
        .filter(pool -> storage.get().stream().noneMatch(node -> node.pool().equals(pool)))
        .ifPresent(pool -> {
          throw new VecraftException(
              ErrorCode.CONFLICT, "no storage node is in the pool " + pool, "pool");
        });
  }

  /** The newest catalog that this process knows. */
  public Catalog catalog(Call call) {
    call.permit().checkCluster();
    return catalog.get();
  }

  /** Exchanges two names; returns what the session's next token holds. */
  public long swap(Call call, String first, String second) {
    call.permit().checkSwap(first, second);
    return admin.swap(call.writeContext(), first, second);
  }

  /**
   * Starts to remove the versions that no read may need from all replicas of a collection.
   *
   * @throws VecraftException {@code unavailable} if a storage node does not respond; the others
   *     have started
   */
  public void compact(Call call, String name) {
    call.permit().check(name);
    // A description, which asks every replica, also finds what was created a moment ago.
    CollectionState found =
        catalog
            .get()
            .resolve(name)
            .orElseGet(() -> query.read(new Read.Describe(name, call.deadline())).state());
    long id = call.permit().readScope().guard().check(name, found).getId();
    var failures = new ArrayList<VecraftException>();
    for (StorageNodeView node : storage.get()) {
      try {
        node.compact(id);
      } catch (VecraftException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
  }

  /** Returns what the session's next token holds. */
  public long drop(Call call, String name) {
    call.permit().check(name);
    return admin.drop(call.writeContext(), call.owner(), name).stamp();
  }

  /**
   * Where a shard is.
   *
   * @param stamp what the session's next token holds
   */
  public record Moving(ShardPlacement shard, long stamp) {}

  /**
   * Wants a shard in another DATA partition, where control moves it.
   *
   * @throws VecraftException as {@link CollectionAdmin#wantShardIn}
   */
  public Moving move(Call call, String name, int shard, int partition) {
    call.permit().checkCluster();
    long stamp = admin.wantShardIn(call.writeContext(), name, shard, partition);
    Catalog now = catalog.get();
    CollectionState collection = now.requireCollection(name);
    ShardPlacement placed = now.requireShard(collection.getId(), shard);
    // A shard that was split has not arrived before its detached descendants have.
    boolean pending =
        ShardFamilies.family(collection, placed).anyMatch(one -> one.getMovingTo() == partition);
    return new Moving(pending ? placed.toBuilder().setMovingTo(partition).build() : placed, stamp);
  }

  /** The definition that was acknowledged, with what is known of the shards already. */
  private CollectionDescription describe(Call call, CollectionState state) {
    try {
      CollectionDescription known =
          query.read(new Read.Describe(state.getDefinition().getName(), call.deadline()));
      // A split may have begun since, and the shards that are described must be found.
      boolean newer = known.state().getPlacementsCount() > state.getPlacementsCount();
      CollectionState shown =
          newer
              ? state.toBuilder()
                  .clearPlacements()
                  .addAllPlacements(known.state().getPlacementsList())
                  .build()
              : state;
      return new CollectionDescription(shown, known.records(), known.shards(), known.warnings());
    } catch (VecraftException e) {
      if (e.code() == ErrorCode.NOT_READY) {
        // The collection has records, which must not be reported as 0. A retry gets the answer.
        throw new VecraftException(ErrorCode.OUTCOME_UNKNOWN, e.reason());
      }
      // The shards open their replicas after the collection is acknowledged.
      return new CollectionDescription(state, 0, List.of(), List.of());
    }
  }
}
