package io.vecraft.operator.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The replicas of one collection's shards, by the names of their Pods, and what the controller does
 * with them. The journal keeps all records, so any replica can be rebuilt.
 */
final class Shards {
  /** With so many, each Pod of the largest cluster has replicas. */
  static final int COUNT = 3;

  private static final Duration GRACE = Duration.ofMinutes(5);

  private final List<Map<String, State>> shards =
      Stream.<Map<String, State>>generate(TreeMap::new).limit(COUNT).toList();
  private final Set<String> running = new TreeSet<>();

  /** When each known node has last run. */
  private final Map<String, Instant> seen = new TreeMap<>();

  /** The nodes that are drained, and whether shards may lose replicas for that. */
  final Map<String, Boolean> leaving = new TreeMap<>();

  /** The replicas that each shard is to have. */
  private int usual = 2;

  enum State {
    /** It is placed, and is being copied. */
    JOINING,
    /** Its node has restarted or lost its volume. */
    BEHIND,
    CURRENT
  }

  Shards copy() {
    var copy = new Shards();
    IntStream.range(0, COUNT).forEach(n -> copy.shards.get(n).putAll(shards.get(n)));
    copy.running.addAll(running);
    copy.seen.putAll(seen);
    copy.leaving.putAll(leaving);
    copy.usual = usual;
    return copy;
  }

  /** Equal for equal states. */
  String state() {
    return shards + ", running " + running + ", leaving " + leaving;
  }

  void start(String pod) {
    running.add(pod);
  }

  /** Nothing is left of the replicas in a compact Pod once the journal has lost its last volume. */
  void forget(String pod) {
    shards.forEach(shard -> shard.remove(pod));
    leaving.remove(pod);
  }

  boolean runs(String pod) {
    return running.contains(pod);
  }

  boolean knows(String pod) {
    return runs(pod) || held(pod) > 0;
  }

  Set<String> nodes() {
    var nodes = new TreeSet<>(running);
    shards.forEach(shard -> nodes.addAll(shard.keySet()));
    return nodes;
  }

  void retainRunning(Predicate<String> pods) {
    running.removeIf(pods.negate());
    shards.forEach(shard ->
        shard.replaceAll(
            (pod, state) -> state == State.CURRENT && !runs(pod) ? State.BEHIND : state));
  }

  void catchUp(Predicate<State> finishes) {
    shards.forEach(shard ->
        shard.replaceAll(
            (pod, state) -> runs(pod) && finishes.test(state) ? State.CURRENT : state));
  }

  /**
   * One change for each shard: it gets a missing replica, or loses one that it no longer needs.
   *
   * @param isReady whether a node takes further replicas
   */
  void control(int replicas, Predicate<String> isReady, Instant now) {
    usual = replicas;
    running.forEach(pod -> seen.put(pod, now));
    Predicate<String> stays =
        pod -> !leaving.containsKey(pod) && seen.getOrDefault(pod, now).plus(GRACE).isAfter(now);
    for (Map<String, State> shard : shards) {
      List<String> staying = shard.keySet().stream().filter(stays).toList();
      Optional<String> spare =
          running.stream()
              .filter(stays.and(isReady))
              .filter(pod -> !shard.containsKey(pod))
              .min(Comparator.comparingLong(this::held));
      long current = staying.stream().filter(pod -> shard.get(pod) == State.CURRENT).count();
      if (staying.size() < usual && spare.isPresent()) {
        shard.put(spare.get(), State.JOINING);
      } else if (current > usual) {
        shard.remove(staying.getLast());
      } else if (current > 0 && current == staying.size()) {
        shard
            .keySet()
            .removeIf(pod -> !stays.test(pod) && (current == usual || leaving.containsKey(pod)));
      }
    }
  }

  /** Whether a drain leaves too few nodes for the replicas that a shard has. */
  boolean wouldLoseReplicas(String pod) {
    long others =
        nodes().stream().filter(one -> !one.equals(pod) && !leaving.containsKey(one)).count();
    return shards.stream()
        .anyMatch(shard -> shard.containsKey(pod) && Math.min(usual, shard.size()) > others);
  }

  long held(String pod) {
    return shards.stream().filter(shard -> shard.containsKey(pod)).count();
  }

  boolean hasCaughtUp(String pod) {
    return runs(pod) && shards.stream().noneMatch(shard -> shard.get(pod) == State.BEHIND);
  }

  /** The nodes of a shard whose replicas are in one of some states. */
  List<String> replicas(int shard, State... states) {
    List<State> wanted = List.of(states);
    return shards.get(shard).entrySet().stream()
        .filter(one -> wanted.contains(one.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  List<String> serving(int shard) {
    return replicas(shard, State.CURRENT);
  }

  /** The nodes that have had a whole replica of a shard. */
  List<String> holding(int shard) {
    return replicas(shard, State.CURRENT, State.BEHIND);
  }
}
