package io.vecraft.control.plan;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import io.vecraft.control.plan.ObservedNode.ObservedReplica;
import io.vecraft.control.plan.ObservedNode.Presence;
import io.vecraft.journal.api.RecordHashes;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.BeginSplit;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.FinishSplit;
import io.vecraft.proto.journal.HashRange;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.ReplicaPlacement;
import io.vecraft.proto.journal.ReplicaStage;
import io.vecraft.proto.journal.ShardPlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Which splits of shards begin and which are finished ({@link ShardSplits}). A pure function.
 *
 * <p>A shard is split if its collection declares more shards than it has; the widest ranges of
 * hashes then get the most children. It is split by itself at a number of records, and in a cluster
 * also at a quarter of the memory of a node that has it, or when it is {@linkplain HotShards hot}
 * and further nodes can take half of it. One that holds one tenant is not split.
 *
 * <p>Invariants: a split begins only while all replicas of the shard are proven, and each node has
 * a part in one split. It is finished only when the children are proven on all their nodes that are
 * not gone.
 */
public final class SplitPlan {
  /** The records of a shard at which it is split, unless a setting says otherwise. */
  public static final long DEFAULT_RECORDS = 10_000_000;

  private static final double MEMORY_SHARE = 0.25;

  /** A shard with fewer is large because of their versions, which a split may not divide. */
  private static final long RECORDS_MIN = 1_000;

  private final Catalog catalog;
  private final Settings settings;
  private final Map<String, ObservedNode> nodes = new TreeMap<>();
  private final ChildPlacement placement;
  private final Set<PlacedShard> hot;

  /** The nodes that have a part in a split. */
  private final Set<String> busy = new HashSet<>();

  private final List<Step> steps = new ArrayList<>();
  private final List<String> obstacles = new ArrayList<>();

  /**
   * What is wanted.
   *
   * @param records of a shard at which it is split; 0: none is split by itself
   * @param cluster whether shards are placed on nodes; otherwise each node has all of them
   */
  public record Settings(long records, boolean cluster) {}

  /** One record of SYSTEM, and its reason for a person. */
  public record Step(List<Operation> operations, String reason) {}

  /**
   * What is to be done.
   *
   * @param obstacles why splits that are due do not begin, for a person
   */
  public record Result(List<Step> steps, List<String> obstacles) {}

  /** A split that is due, with the first hashes of the children after the first. */
  private record Due(List<Long> cuts, String why) {}

  private SplitPlan(
      Catalog catalog, Collection<ObservedNode> observed, Set<PlacedShard> hot, Settings settings) {
    this.hot = hot;
    this.catalog = catalog;
    this.settings = settings;
    observed.forEach(node -> nodes.put(node.name(), node));
    this.placement = new ChildPlacement(catalog, observed, hot);
  }

  /** The steps to take now, at most one of each collection. */
  public static Result of(
      Catalog catalog, Collection<ObservedNode> observed, Set<PlacedShard> hot, Settings settings) {
    var plan = new SplitPlan(catalog, observed, hot, settings);
    for (CollectionState collection : catalog.collections()) {
      ShardSplits.stored(collection).stream()
          .filter(shard -> ShardSplits.isSplitting(shard) || ShardSplits.isBuilding(shard))
          .forEach(shard -> plan.busy.addAll(plan.holders(shard)));
    }
    for (CollectionState collection : catalog.collections()) {
      plan.finish(collection).or(() -> plan.begin(collection)).ifPresent(plan.steps::add);
    }
    return new Result(List.copyOf(plan.steps), List.copyOf(plan.obstacles));
  }

  /** The nodes that are to have the shard and are not gone. */
  private List<String> holders(ShardPlacement shard) {
    Stream<String> names =
        settings.cluster()
            ? shard.getReplicasList().stream().map(ReplicaPlacement::getNode)
            : nodes.keySet().stream();
    return names
        .filter(name -> node(name).map(n -> n.presence() != Presence.GONE).orElse(true))
        .toList();
  }

  private Optional<ObservedNode> node(String name) {
    return Optional.ofNullable(nodes.get(name));
  }

  private boolean isProven(CollectionState collection, ShardPlacement shard) {
    var id = new PlacedShard(collection.getId(), shard.getShard());
    List<String> holders = holders(shard);
    return !holders.isEmpty()
        && holders.stream().allMatch(name -> node(name).filter(n -> n.isProven(id)).isPresent());
  }

  private Optional<Step> finish(CollectionState collection) {
    return collection.getPlacementsList().stream()
        .filter(ShardSplits::isSplitting)
        .filter(parent ->
            ShardSplits.children(collection, parent).stream()
                .allMatch(child -> isProven(collection, child)))
        .findFirst()
        .map(parent -> {
          var finish =
              FinishSplit.newBuilder()
                  .setCollectionId(collection.getId())
                  .setShard(parent.getShard())
                  .setControlEpoch(catalog.controlEpoch());
          return new Step(
              List.of(Operation.newBuilder().setFinishSplit(finish).build()),
              "%s is replaced by the shards %s"
                  .formatted(name(collection, parent), parent.getChildrenList()));
        });
  }

  private Optional<Step> begin(CollectionState collection) {
    List<ShardPlacement> shards = ShardSplits.youngest(collection);
    Map<Integer, Integer> declared = declaredParts(collection, shards);
    for (ShardPlacement shard : shards) {
      boolean free =
          !ShardSplits.isBuilding(shard)
              && shard.getReplicasList().stream()
                  .allMatch(r -> r.getStage() == ReplicaStage.SERVING)
              && Collections.disjoint(holders(shard), busy)
              && isProven(collection, shard);
      int parts = declared.getOrDefault(shard.getShard(), 1);
      Optional<Due> due =
          !free
              ? Optional.empty()
              : parts > 1
                  ? Optional.of(
                      new Due(
                          evenCuts(collection, shard, parts),
                          "the collection declares more shards"))
                  : grown(collection, shard, ShardSplits.SHARDS_MAX - shards.size() + 1);
      Optional<Step> step = due.flatMap(d -> begin(collection, shard, d));
      if (step.isPresent()) {
        return step;
      }
    }
    return Optional.empty();
  }

  /** Into how many parts the shards are split to reach the declared number. */
  private Map<Integer, Integer> declaredParts(
      CollectionState collection, List<ShardPlacement> shards) {
    int missing = collection.getDefinition().getShards() - shards.size();
    Map<Integer, Integer> parts = new HashMap<>();
    if (missing <= 0) {
      return parts;
    }
    ToLongFunction<ShardPlacement> width =
        s ->
            RecordHashes.width(ShardHash.range(collection, s))
                / parts.getOrDefault(s.getShard(), 1);
    List<ShardPlacement> divisible =
        shards.stream()
            .filter(s -> replicas(collection, s).noneMatch(r -> r.contents().oneTenant()))
            .filter(s -> width.applyAsLong(s) >= ShardSplits.SHARDS_MAX)
            .toList();
    if (divisible.isEmpty()) {
      obstacles.add(
          "%s has fewer shards than it declares, because each holds one tenant"
              .formatted(collection.getDefinition().getName()));
      return parts;
    }
    for (int i = 0; i < missing; i++) {
      int widest = Collections.max(divisible, Comparator.comparingLong(width)).getShard();
      parts.put(widest, parts.getOrDefault(widest, 1) + 1);
    }
    return parts;
  }

  private Stream<ObservedReplica> replicas(CollectionState collection, ShardPlacement shard) {
    var id = new PlacedShard(collection.getId(), shard.getShard());
    return holders(shard).stream().flatMap(name -> node(name).flatMap(n -> n.replica(id)).stream());
  }

  private Optional<Due> grown(CollectionState collection, ShardPlacement shard, int partsMax) {
    ObservedReplica replica = replicas(collection, shard).findFirst().orElseThrow();
    long records = replica.contents().records();
    if (settings.records() == 0 || partsMax < 2) {
      return Optional.empty();
    }
    double ofRecords = (double) records / settings.records();
    double ofMemory =
        settings.cluster() && records >= RECORDS_MIN ? share(shard, replica) / MEMORY_SHARE : 0;
    double size = Math.max(ofRecords, ofMemory);
    if (size < 1 && !isHotWithRoom(collection, shard)) {
      return Optional.empty();
    }
    String why =
        size < 1
            ? "its graph cannot keep up with its writes"
            : ofRecords >= ofMemory
                ? "it has " + records + " records"
                : "it takes a quarter of a node's memory";
    if (collection.getDefinition().getTenancy()) {
      long cut = replica.contents().tenantCut();
      return cut == 0 ? Optional.empty() : Optional.of(new Due(List.of(cut), why));
    }
    long width = RecordHashes.width(ShardHash.range(collection, shard));
    int parts = (int) Longs.min(partsMax, width, (long) Math.max(1, size) + 1);
    return parts < 2
        ? Optional.empty()
        : Optional.of(new Due(evenCuts(collection, shard, parts), why));
  }

  private boolean isHotWithRoom(CollectionState collection, ShardPlacement shard) {
    return settings.cluster()
        && hot.contains(new PlacedShard(collection.getId(), shard.getShard()))
        && placement.unusedNodes(collection, busy) >= holders(shard).size();
  }

  /** The largest share of the memory of its nodes. */
  private double share(ShardPlacement shard, ObservedReplica replica) {
    return holders(shard).stream()
        .flatMap(name -> node(name).stream())
        .mapToLong(node -> node.capacity().memory())
        .filter(capacity -> capacity > 0)
        .mapToDouble(capacity -> (double) replica.size().memory() / capacity)
        .max()
        .orElse(0);
  }

  private static List<Long> evenCuts(CollectionState collection, ShardPlacement shard, int parts) {
    HashRange range = ShardHash.range(collection, shard);
    return IntStream.range(1, parts)
        .mapToObj(i -> range.getFrom() + RecordHashes.width(range) * i / parts)
        .toList();
  }

  private Optional<Step> begin(CollectionState collection, ShardPlacement parent, Due due) {
    int first = collection.getPlacementsCount();
    int count = due.cuts().size() + 1;
    var begin =
        BeginSplit.newBuilder()
            .setCollectionId(collection.getId())
            .setShard(parent.getShard())
            .setFirstChild(first)
            .addAllCuts(Lists.transform(due.cuts(), Long::intValue))
            .setControlEpoch(catalog.controlEpoch());
    var operations = new ArrayList<>(List.of(Operation.newBuilder().setBeginSplit(begin).build()));
    if (settings.cluster()) {
      Optional<List<ReplicaChange>> places =
          placement.place(collection, parent.getShard(), count, holders(parent).size(), busy);
      if (places.isEmpty()) {
        // Otherwise the nodes with room may be free soon.
        if (busy.isEmpty()) {
          obstacles.add(
              "%s is not split: no storage nodes have room for its parts"
                  .formatted(name(collection, parent)));
        }
        return Optional.empty();
      }
      for (ReplicaChange place : places.get()) {
        operations.add(place.operation(catalog.controlEpoch()));
        busy.addAll(place.replicas().keySet());
      }
    }
    busy.addAll(holders(parent));
    return Optional.of(
        new Step(
            operations,
            "%s is split into %d: %s".formatted(name(collection, parent), count, due.why())));
  }

  private static String name(CollectionState collection, ShardPlacement shard) {
    return "shard %d of %s".formatted(shard.getShard(), collection.getDefinition().getName());
  }
}
