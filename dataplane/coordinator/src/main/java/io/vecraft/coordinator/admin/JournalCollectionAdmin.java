package io.vecraft.coordinator.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.LevelGate;
import io.vecraft.coordinator.append.LevelRaiser;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.coordinator.append.RequestIdGuard;
import io.vecraft.coordinator.append.SystemAppender;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.proto.journal.AliasAction;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Operation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;

/**
 * The administration of collections, keys and the cluster as SYSTEM records: {@link
 * CollectionWriter}, {@link AccessWriter} and {@link ClusterWriter} behind one interface.
 */
public final class JournalCollectionAdmin implements CollectionAdmin {
  private final CollectionWriter collections;
  private final LevelRaiser levels;
  private final NameSwap names;
  private final FillWriter standby;
  private final AliasWriter aliases;
  private final AccessWriter keys;
  private final ClusterWriter cluster;

  public JournalCollectionAdmin(ClusterAccess access, RequestIdGuard guard, NodeLevels nodes) {
    this.levels = new LevelRaiser(access, nodes);
    var system = new SystemAppender(access, guard, levels);
    this.collections = new CollectionWriter(access, system, levels);
    this.standby = new FillWriter(access, levels, collections);
    this.names = new NameSwap(access, system, collections);
    this.aliases = new AliasWriter(access, system, collections);
    this.keys = new AccessWriter(access, system);
    this.cluster = new ClusterWriter(access, system, levels);
  }

  @Override
  public Created create(
      WriteContext context, CollectionDefinition definition, Set<FieldDescriptor> given) {
    return collections.create(context, Creation.of(definition, given));
  }

  @Override
  public Changed alter(
      WriteContext context, Optional<String> owner, String name, Alteration alteration) {
    return collections.alter(context, owner, name, alteration);
  }

  @Override
  public long swap(WriteContext context, String first, String second) {
    return names.run(context, first, second);
  }

  @Override
  public long changeAliases(WriteContext context, List<AliasAction> actions) {
    return aliases.change(context, actions);
  }

  @Override
  public SortedMap<String, String> aliases() {
    return aliases.all();
  }

  @Override
  public Dropped drop(WriteContext context, Optional<String> owner, String name) {
    return collections.drop(context, owner, name);
  }

  @Override
  public OptionalLong changeAccess(
      WriteContext context, List<Operation> operations, List<String> request) {
    return keys.change(context, operations, request);
  }

  @Override
  public long setNodeLeaving(WriteContext context, String node, boolean leaving, boolean forced) {
    return cluster.setNodeLeaving(context, node, leaving, forced);
  }

  @Override
  public long wantDataPartitions(WriteContext context, int count) {
    return cluster.wantDataPartitions(context, count);
  }

  @Override
  public long wantPartitionIn(WriteContext context, int partition, String pool, int replicas) {
    return cluster.wantPartitionIn(context, partition, pool, replicas);
  }

  @Override
  public long wantShardIn(WriteContext context, String name, int shard, int partition) {
    return cluster.wantShardIn(context, name, shard, partition);
  }

  @Override
  public LevelGate levels() {
    return levels;
  }

  @Override
  public FillWriter standby() {
    return standby;
  }
}
