package io.vecraft.control.plan;

import io.vecraft.journal.catalog.JournalLayout;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.catalog.PartitionHomes;
import io.vecraft.proto.journal.ClusterState;
import io.vecraft.proto.journal.JournalMember;
import io.vecraft.proto.journal.NodeRegistration;
import io.vecraft.proto.journal.OwnPartition;
import io.vecraft.proto.journal.PartitionGroup;
import io.vecraft.proto.journal.WantPartitionIn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Which journal nodes a partition is to have that is wanted elsewhere than the others. Pure. One at
 * a time, for the first partition to which one of these applies:
 *
 * <ol>
 *   <li>its replicas have come to where they were to be: the group is settled
 *   <li>it is settled, and is wanted in another pool or with another number of replicas: once as
 *       many nodes of the pool are there, it gets those
 *   <li>one of its nodes is gone, is to leave, or has lost what it knew: another one of the pool
 *       gets its place, if there is one
 * </ol>
 *
 * <p>Of several nodes those are taken whose zones have the fewest of its replicas, then those that
 * have the fewest partitions. Nodes of the shared pool are those that the journal has, without
 * spares. When none of this applies, {@link #balance} evens out the data nodes.
 */
public final class PartitionPlan {
  private final JournalLayout layout;
  private final Map<String, NodeRegistration> registered = new HashMap<>(); // by name
  private final Set<String> gone;
  private final Set<String> leaving;
  private final Map<String, Integer> load = new HashMap<>(); // partitions, by name

  private PartitionPlan(
      JournalLayout layout,
      List<NodeRegistration> registered,
      Set<String> gone,
      Set<String> leaving) {
    this.layout = layout;
    registered.forEach(node -> this.registered.put(node.getName(), node));
    this.gone = gone;
    this.leaving = leaving;
    layout.own().values().stream()
        .flatMap(group -> group.getMembersList().stream())
        .forEach(member -> load.merge(member.getName(), 1, Integer::sum));
  }

  /**
   * What is to be done.
   *
   * @param next the group that follows
   * @param reason for a person
   */
  public record Change(PartitionGroup next, String reason) {}

  /**
   * The next group of a partition; empty when all are as they should be, or nobody can take a
   * place.
   *
   * @param registered the journal nodes that are registered
   * @param gone ids of replicas whose nodes have been away for longer than is waited for
   * @param leaving names of nodes that are to leave
   * @param agreed ids of the replicas, of the partitions whose replicas have committed that it is
   *     they, and are all there
   */
  public static Optional<Change> of(
      ClusterState state,
      JournalLayout layout,
      List<NodeRegistration> registered,
      Set<String> gone,
      Set<String> leaving,
      Map<Integer, Set<String>> agreed) {
    var plan = new PartitionPlan(layout, registered, gone, leaving);
    for (OwnPartition own : state.getOwnList()) {
      int partition = own.getWanted().getPartition();
      Optional<Change> change =
          plan.next(own.getWanted(), agreed.getOrDefault(partition, Set.of()));
      if (change.isPresent()) {
        return change;
      }
    }
    return Optional.empty();
  }

  /**
   * The move of one replica that evens out a pool, among the partitions that are wanted in it. A
   * move either spreads a partition better over zones, or keeps that and goes to a node with at
   * least two partitions fewer. So the moves end.
   *
   * <p>Empty while a partition of the pool moves or one of its nodes is not fit: a copy that is not
   * needed must not delay a repair.
   *
   * @param fit ids of the replicas whose nodes answer and have room on their disks
   */
  public static Optional<Change> balance(
      ClusterState state,
      JournalLayout layout,
      List<NodeRegistration> registered,
      Set<String> leaving,
      Set<String> fit,
      DataPool pool) {
    var plan = new PartitionPlan(layout, registered, Set.of(), leaving);
    List<JournalMember> nodes =
        plan.candidates(pool.name()).stream()
            .filter(node -> fit.contains(JournalLayout.replicaId(node)))
            .toList();
    Set<String> usable = ids(nodes);
    var moves = new ArrayList<Move>();
    for (OwnPartition own : state.getOwnList()) {
      PartitionGroup group = own.getGroup();
      if (group.getPool().equals(pool.name())) {
        if (!PartitionHomes.isThere(own) || !usable.containsAll(ids(group.getMembersList()))) {
          return Optional.empty();
        }
        plan.moves(own.getWanted(), nodes)
            .filter(Move::helps)
            .max(Move.BY_GAIN)
            .ifPresent(moves::add);
      }
    }
    return moves.stream().max(Move.BY_GAIN).map(move -> plan.change(move.wanted, move.members));
  }

  /**
   * One replica of a partition on another node.
   *
   * @param members afterwards
   * @param zoneGain how many fewer of the other replicas then share its zone
   * @param loadGap how many more partitions its present node has than the new one
   */
  private record Move(
      WantPartitionIn wanted, List<JournalMember> members, long zoneGain, int loadGap) {
    static final Comparator<Move> BY_GAIN =
        Comparator.comparingLong(Move::zoneGain).thenComparingInt(Move::loadGap);

    boolean helps() {
      return zoneGain > 0 || (zoneGain == 0 && loadGap >= 2);
    }
  }

  private Stream<Move> moves(WantPartitionIn wanted, List<JournalMember> nodes) {
    List<JournalMember> members = layout.members(wanted.getPartition());
    Set<String> taken = ids(members);
    return nodes.stream()
        .filter(to -> !taken.contains(JournalLayout.replicaId(to)))
        .flatMap(to -> members.stream().map(from -> move(wanted, from, to)));
  }

  private Move move(WantPartitionIn wanted, JournalMember from, JournalMember to) {
    var members = new ArrayList<>(layout.members(wanted.getPartition()));
    members.remove(from);
    long zoneGain = inZoneOf(from, members) - inZoneOf(to, members);
    members.add(to);
    return new Move(wanted, members, zoneGain, load(from) - load(to));
  }

  private Optional<Change> next(WantPartitionIn wanted, Set<String> agreed) {
    int partition = wanted.getPartition();
    PartitionGroup group = layout.of(partition);
    boolean underWay = group.getBeforeCount() > 0;
    if (underWay && agreed.equals(ids(layout.members(partition)))) {
      PartitionGroup settled =
          group.toBuilder().setEpoch(group.getEpoch() + 1).clearBefore().build();
      return Optional.of(
          new Change(settled, "partition %d has moved to %s".formatted(partition, agreed)));
    }
    if (underWay && group.getMembersList().stream().allMatch(this::stays)) {
      return Optional.empty();
    }
    List<JournalMember> target = target(wanted);
    boolean asOthers = target.isEmpty();
    boolean there =
        PartitionHomes.isFor(group, wanted)
            && (asOthers || ids(target).equals(ids(layout.members(partition))));
    boolean enough = asOthers ? wanted.getReplicas() == 0 : target.size() == wanted.getReplicas();
    if (there || !enough) {
      return Optional.empty();
    }
    return Optional.of(change(wanted, target));
  }

  private Change change(WantPartitionIn wanted, List<JournalMember> target) {
    int partition = wanted.getPartition();
    return new Change(
        PartitionGroup.newBuilder()
            .setPartition(partition)
            .setEpoch(layout.of(partition).getEpoch() + 1)
            .addAllMembers(target)
            .addAllBefore(layout.mayLead(partition))
            .setPool(wanted.getPool())
            .setReplicas(wanted.getReplicas())
            .build(),
        "partition %d goes from %s to %s"
            .formatted(
                partition,
                ids(layout.members(partition)),
                target.isEmpty() ? "where the others are" : ids(target)));
  }

  /** Who is to have it, as far as there is somebody; nobody for where the others are. */
  private List<JournalMember> target(WantPartitionIn wanted) {
    String pool = NodePool.orShared(wanted.getPool());
    if (pool.equals(NodePool.SHARED) && wanted.getReplicas() == 0) {
      return List.of();
    }
    var target = new ArrayList<JournalMember>();
    for (JournalMember member : layout.members(wanted.getPartition())) {
      if (target.size() < wanted.getReplicas() && isOf(pool, member) && stays(member)) {
        target.add(member);
      }
    }
    List<JournalMember> others = new ArrayList<>(candidates(pool));
    while (target.size() < wanted.getReplicas()) {
      Set<String> taken = new HashSet<>();
      target.forEach(member -> taken.add(member.getName()));
      others.removeIf(other -> taken.contains(other.getName()));
      Optional<JournalMember> best = others.stream().min(better(target));
      if (best.isEmpty()) {
        break;
      }
      target.add(best.get());
    }
    return target;
  }

  private Comparator<JournalMember> better(List<JournalMember> than) {
    return Comparator.comparingLong((JournalMember one) -> inZoneOf(one, than))
        .thenComparingInt(this::load)
        .thenComparing(JournalMember::getName);
  }

  private long inZoneOf(JournalMember node, List<JournalMember> members) {
    return members.stream().filter(member -> zone(member).equals(zone(node))).count();
  }

  private int load(JournalMember node) {
    return load.getOrDefault(node.getName(), 0);
  }

  private String zone(JournalMember member) {
    return Optional.ofNullable(registered.get(member.getName()))
        .map(NodeRegistration::getZone)
        .orElse("");
  }

  private List<JournalMember> candidates(String pool) {
    if (pool.equals(NodePool.SHARED)) {
      return layout.shared().getMembersList().stream().filter(this::stays).toList();
    }
    return registered.values().stream()
        .filter(node -> NodePool.of(node).equals(pool))
        .filter(node -> !node.getReplica().isEmpty() && !node.getRaftAddress().isEmpty())
        .map(PartitionPlan::member)
        .filter(this::stays)
        .toList();
  }

  /** Whether a member is in a pool; one that is not registered now is where it was. */
  private boolean isOf(String pool, JournalMember member) {
    boolean shared =
        ids(layout.shared().getMembersList()).contains(JournalLayout.replicaId(member));
    if (pool.equals(NodePool.SHARED)) {
      return shared;
    }
    NodeRegistration node = registered.get(member.getName());
    return !shared && (node == null || NodePool.of(node).equals(pool));
  }

  /** Whether a node can have replicas: it is not gone, does not leave, and is who it was. */
  private boolean stays(JournalMember member) {
    String id = JournalLayout.replicaId(member);
    NodeRegistration node = registered.get(member.getName());
    boolean another =
        node != null && JournalPlan.generation(node.getReplica()) > JournalPlan.generation(id);
    return !another && !gone.contains(id) && !leaving.contains(member.getName());
  }

  static JournalMember member(NodeRegistration node) {
    return JournalMember.newBuilder()
        .setName(node.getName())
        .setAddress(node.getAddress())
        .setRaftAddress(node.getRaftAddress())
        .setReplica(node.getReplica())
        .build();
  }

  private static Set<String> ids(List<JournalMember> members) {
    Set<String> ids = new TreeSet<>();
    members.forEach(member -> ids.add(JournalLayout.replicaId(member)));
    return ids;
  }
}
