package io.vecraft.journal.catalog;

import static io.vecraft.common.error.ErrorCode.COLLECTION_EXISTS;
import static io.vecraft.common.error.ErrorCode.COLLECTION_NOT_FOUND;
import static io.vecraft.common.error.ErrorCode.NOT_FOUND;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.AccessSnapshot;
import io.vecraft.proto.journal.ApiKey;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.ChangeAliases;
import io.vecraft.proto.journal.ClusterState;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.CreateCollection;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.FinishSplit;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.PlaceReplicas;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.RehomeShard;
import io.vecraft.proto.journal.SettleShard;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.WantShardIn;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The state of the SYSTEM log at one stamp: collections, placements, access, and which controller
 * may change placements. Immutable; {@link #apply} is a pure function, so all replicas have the
 * same catalog at the same stamp.
 *
 * <p>Invariants: names are unique among the collections that exist and their aliases; ids are dense
 * from 1 and never used again; every shard of a collection has a placement ({@link ReplicaMap}).
 * The number of partitions never decreases, and a shard stays in one until it is wanted in another
 * ({@link ShardHomes}). The control epoch grows with each controller that takes over, and only the
 * newest one changes replicas.
 */
public final class Catalog {
  private final Partitions made;
  private final long stamp;
  private final long nextId;
  private final CollectionIndex index;
  private final AccessState access;
  private final ClusterState cluster;
  private final Erasures erasures;

  private Catalog(
      Partitions made,
      long stamp,
      long nextId,
      CollectionIndex index,
      AccessState access,
      ClusterState cluster) {
    this.made = made;
    this.stamp = stamp;
    this.nextId = nextId;
    this.index = index;
    this.access = access;
    this.cluster = cluster;
    this.erasures = Erasures.of(cluster.getErasuresList());
    assert !index.hasIdFrom(nextId) : "collection id " + nextId + " would be used again";
  }

  /**
   * The catalog of an empty log.
   *
   * @param made the partitions that the cluster was created with, without those added since
   */
  public static Catalog empty(Partitions made) {
    return new Catalog(
        made, 0, 1, CollectionIndex.EMPTY, AccessState.EMPTY, ClusterState.getDefaultInstance());
  }

  /**
   * A catalog as it was projected.
   *
   * @param made the partitions that the cluster was made with
   */
  public static Catalog restore(
      Partitions made,
      long stamp,
      long nextId,
      Collection<CollectionState> collections,
      Collection<ApiKey> keys,
      ClusterState cluster) {
    AccessState access = AccessState.restore(keys, AccessSnapshot.getDefaultInstance());
    return new Catalog(
        made, stamp, nextId, CollectionIndex.EMPTY.with(collections), access, cluster);
  }

  /**
   * The catalog after a SYSTEM record.
   *
   * @throws VecraftException when an operation cannot be applied at this place ({@code
   *     collection_exists}, {@code collection_not_found}, {@code not_found}, {@code moved}); then
   *     nothing of the record has been
   */
  public Catalog apply(Record record) {
    assert record.getStamp() > stamp
        : "SYSTEM record %d after %d".formatted(record.getStamp(), stamp);
    Catalog c = this;
    for (Operation operation : record.getOperationsList()) {
      c = c.apply(operation, record.getStamp());
    }
    return c.at(record.getStamp());
  }

  private Catalog apply(Operation operation, long at) {
    return switch (operation.getKindCase()) {
      case CREATE_COLLECTION -> create(operation.getCreateCollection(), at);
      case ALTER_COLLECTION ->
          alter(
              operation.getAlterCollection().getCollectionId(),
              operation.getAlterCollection().getDefinition(),
              at);
      case DROP_COLLECTION -> drop(operation.getDropCollection().getCollectionId());
      case CHANGE_ALIASES -> changeAliases(operation.getChangeAliases(), at);
      case PUT_KEY,
          REVOKE_KEY,
          PUT_ROLE,
          DELETE_ROLE,
          PUT_IDENTITY,
          DELETE_IDENTITY,
          PUT_CREDENTIAL,
          REVOKE_CREDENTIAL ->
          changeAccess(operation, at);
      case PLACE_REPLICAS -> placeReplicas(operation.getPlaceReplicas(), at);
      case BEGIN_CONTROL ->
          with(ClusterChanges.beginControl(cluster, operation.getBeginControl().getEpoch()));
      case SET_NODE_LEAVING ->
          with(ClusterChanges.setLeaving(cluster, operation.getSetNodeLeaving(), at));
      case SET_JOURNAL_GROUP ->
          with(ClusterChanges.setJournal(cluster, operation.getSetJournalGroup()));
      case WANT_DATA_PARTITIONS ->
          with(PartitionGrowth.want(cluster, partitions(), operation.getWantDataPartitions()));
      case OPEN_DATA_PARTITIONS ->
          with(PartitionGrowth.open(cluster, partitions(), operation.getOpenDataPartitions()));
      case WANT_PARTITION_IN ->
          with(PartitionHomes.want(cluster, partitions(), operation.getWantPartitionIn()));
      case SET_PARTITION_GROUP ->
          with(PartitionHomes.set(cluster, operation.getSetPartitionGroup()));
      case WANT_SHARD_IN -> wantShardIn(operation.getWantShardIn());
      case REHOME_SHARD -> rehomeShard(operation.getRehomeShard(), at);
      case SETTLE_SHARD -> settleShard(operation.getSettleShard());
      case BEGIN_SPLIT -> beginSplit(operation.getBeginSplit(), at);
      case FINISH_SPLIT -> finishSplit(operation.getFinishSplit(), at);
      case ERASE -> erase(operation.getErase(), at);
      case REPORT_ERASURE -> with(ErasureChanges.report(cluster, operation.getReportErasure(), at));
      case FINISH_ERASURE ->
          with(ErasureChanges.finish(cluster, operation.getFinishErasure().getId()));
      case BEGIN_AUDIT -> with(cluster.toBuilder().setAudited(true).build());
      case RAISE_FEATURE_LEVEL -> raise(operation.getRaiseFeatureLevel().getLevel());
      default -> this;
    };
  }

  private Catalog create(CreateCollection create, long at) {
    CollectionDefinition definition = create.getDefinition();
    if (collection(definition.getName()).isPresent()) {
      throw new VecraftException(
          COLLECTION_EXISTS, "collection " + definition.getName() + " exists", "name");
    }
    if (isAlias(definition.getName())) {
      throw new VecraftException(
          COLLECTION_EXISTS,
          definition.getName() + " is an alias; aliases and collections share their names",
          "name");
    }
    var state =
        CollectionState.newBuilder()
            .setId(nextId)
            .setDefinition(definition)
            .setCreatedStamp(at)
            .setHistoryFrom(create.getHistoryFrom())
            .setSchemaStamp(at);
    for (int shard = 0; shard < ShardSplits.rootCount(definition); shard++) {
      state.addPlacements(
          ShardPlacement.newBuilder()
              .setShard(shard)
              .setEpoch(1)
              .setPartition(partitions().placeShard(nextId, shard)));
    }
    return new Catalog(
        made, stamp, nextId + 1, index.with(List.of(state.build())), access, cluster);
  }

  private Catalog alter(long id, CollectionDefinition definition, long at) {
    return with(
        List.of(
            require(id).toBuilder()
                .setDefinition(Standby.stamped(definition, at))
                .setSchemaStamp(at)
                .build()));
  }

  private Catalog drop(long id) {
    require(id);
    return new Catalog(made, stamp, nextId, index.without(id), access, cluster);
  }

  private Catalog erase(Erase erase, long at) {
    return with(ErasureChanges.begin(this, erase, at))
        .with(
            collection(erase.getCollectionId()).stream()
                .map(state -> state.toBuilder().setErasureStamp(at).build())
                .toList());
  }

  private Catalog changeAliases(ChangeAliases change, long at) {
    return with(Aliases.changed(this, change, at));
  }

  private Catalog changeAccess(Operation operation, long at) {
    // Earlier releases keep no such stamp, and replicas must agree on it whichever they ran.
    long changed = featureLevel() >= FeatureLevels.ACCESS ? at : 0;
    return with(access.apply(operation, changed));
  }

  /** The same with other roles, identities and keys. */
  public Catalog with(AccessState changed) {
    return new Catalog(made, stamp, nextId, index, changed, cluster);
  }

  private Catalog raise(int level) {
    return level > featureLevel() ? with(cluster.toBuilder().setFeatureLevel(level).build()) : this;
  }

  private Catalog at(long newStamp) {
    return new Catalog(made, newStamp, nextId, index, access, cluster);
  }

  private Catalog placeReplicas(PlaceReplicas change, long at) {
    ClusterChanges.requireControl(cluster, change.getControlEpoch());
    long id = change.getCollectionId();
    ShardPlacement changed = ReplicaMap.change(requireShard(id, change.getShard()), change, at);
    return with(List.of(require(id).toBuilder().setPlacements(change.getShard(), changed).build()));
  }

  private Catalog wantShardIn(WantShardIn change) {
    return with(List.of(ShardFamilies.want(this, change)));
  }

  private Catalog rehomeShard(RehomeShard change, long at) {
    return moved(
        change.getCollectionId(),
        change.getShard(),
        shard -> ShardHomes.rehome(cluster, shard, change, at));
  }

  private Catalog settleShard(SettleShard change) {
    return moved(
        change.getCollectionId(),
        change.getShard(),
        shard -> ShardHomes.settle(cluster, shard, change));
  }

  private Catalog moved(long collection, int shard, UnaryOperator<ShardPlacement> step) {
    return with(
        List.of(ShardFamilies.moved(require(collection), requireShard(collection, shard), step)));
  }

  private Catalog beginSplit(BeginSplit split, long at) {
    ClusterChanges.requireControl(cluster, split.getControlEpoch());
    ShardPlacement parent = requireShard(split.getCollectionId(), split.getShard());
    return with(List.of(ShardSplits.begin(require(split.getCollectionId()), parent, split, at)));
  }

  private Catalog finishSplit(FinishSplit split, long at) {
    ClusterChanges.requireControl(cluster, split.getControlEpoch());
    ShardPlacement parent = requireShard(split.getCollectionId(), split.getShard());
    return with(List.of(ShardSplits.finish(require(split.getCollectionId()), parent, at)));
  }

  /**
   * Where a shard is.
   *
   * @throws VecraftException {@code collection_not_found}; {@code not_found} for a number that none
   *     of its shards has
   */
  public ShardPlacement requireShard(long collection, int shard) {
    CollectionState state = require(collection);
    if (shard < 0 || shard >= state.getPlacementsCount()) {
      throw new VecraftException(
          NOT_FOUND,
          "collection %d has no shard %d".formatted(collection, Integer.toUnsignedLong(shard)),
          "shard");
    }
    return state.getPlacements(shard);
  }

  private Catalog with(List<CollectionState> changed) {
    return new Catalog(made, stamp, nextId, index.with(changed), access, cluster);
  }

  private Catalog with(ClusterState changed) {
    assert changed.getControlEpoch() >= cluster.getControlEpoch()
            && changed.getDataPartitions() >= cluster.getDataPartitions()
        : changed + " cannot follow " + cluster;
    return new Catalog(made, stamp, nextId, index, access, changed);
  }

  private CollectionState require(long id) {
    return index
        .byId(id)
        .orElseThrow(() ->
            new VecraftException(
                COLLECTION_NOT_FOUND, "no collection with id " + id, "collection"));
  }

  /** The partitions that are open: those that the cluster was made with, and what it has grown. */
  public Partitions partitions() {
    return cluster.getDataPartitions() == 0 ? made : new Partitions(cluster.getDataPartitions());
  }

  /** The partitions that are wanted; those that are not open yet are being created. */
  public Partitions partitionsWanted() {
    return new Partitions(
        Math.max(cluster.getDataPartitionsWanted(), partitions().dataPartitions()));
  }

  /** Stamp of the last SYSTEM record in it. */
  public long stamp() {
    return stamp;
  }

  /** Id that the next collection gets. */
  public long nextId() {
    return nextId;
  }

  /** Epoch of the control process that may change replicas; 0 before the first. */
  public long controlEpoch() {
    return cluster.getControlEpoch();
  }

  /** The feature level of SYSTEM. */
  public int featureLevel() {
    return FeatureLevels.reported(cluster.getFeatureLevel());
  }

  /** What the log says of the cluster itself: control, nodes that leave, the journal's nodes. */
  public ClusterState cluster() {
    return cluster;
  }

  public Optional<CollectionState> collection(long id) {
    return index.byId(id);
  }

  /** The collection whose own name it is. */
  public Optional<CollectionState> collection(String name) {
    return index.byName(name);
  }

  /** The collection of that name, or the one behind that alias. */
  public Optional<CollectionState> resolve(String name) {
    return index.byName(name).or(() -> index.byAlias(name));
  }

  public boolean isAlias(String name) {
    return index.byAlias(name).isPresent();
  }

  /**
   * The collection whose own name it is.
   *
   * @throws VecraftException {@code collection_not_found}; {@code invalid_argument} for an alias
   */
  public CollectionState requireCollection(String name) {
    if (isAlias(name)) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          name + " is an alias: name the collection itself",
          "collection");
    }
    return requireResolved(name);
  }

  /** As {@link #resolve}, or {@code collection_not_found}. */
  public CollectionState requireResolved(String name) {
    return resolve(name)
        .orElseThrow(() ->
            new VecraftException(
                ErrorCode.COLLECTION_NOT_FOUND, "no collection " + name, "collection"));
  }

  /** All collections by ascending id. */
  public Collection<CollectionState> collections() {
    return index.all();
  }

  /** The keys that every release reads, by id; {@link #access} has the others too. */
  public Collection<ApiKey> keys() {
    return access.keys().values();
  }

  /** Roles, identities and keys. */
  public AccessState access() {
    return access;
  }

  /** The erasures that are not finished. */
  public Erasures erasures() {
    return erasures;
  }
}
