package io.vecraft.operator.cluster.storage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The number of storage nodes of a set, as a pure function of observed state. The last nodes are
 * removed first, each after it was drained:
 *
 * <ol>
 *   <li>Surplus nodes are drained.
 *   <li>The set has the desired size, or a larger one while surplus nodes have replicas.
 *   <li>If nodes are needed again, the operator cancels their drain before they are created. Drains
 *       by other clients stay.
 * </ol>
 *
 * @param replicas size of the set
 * @param leave nodes to drain
 * @param stay nodes whose drain is cancelled
 * @param draining nodes that the operator drains after this pass
 * @param waiting what the plan waits for; empty when the set has the desired size
 * @param refused whether the cluster has refused a drain, so that waiting does not help
 */
public record StoragePlan(
    int replicas,
    List<String> leave,
    List<String> stay,
    Set<String> draining,
    Optional<String> waiting,
    boolean refused) {
  /** The last part of the name of a StatefulSet's Pod. */
  private static final Pattern ORDINAL = Pattern.compile("0|[1-9][0-9]{0,5}");

  /**
   * The size of a set according to its Pods: the highest ordinal counts, because missing Pods
   * before it come back.
   *
   * @param pods names
   * @param set name of the StatefulSet
   */
  static int there(Collection<String> pods, String set) {
    String prefix = set + "-";
    return pods.stream()
        .filter(pod -> pod.startsWith(prefix))
        .map(pod -> pod.substring(prefix.length()))
        .filter(ordinal -> ORDINAL.matcher(ordinal).matches())
        .mapToInt(ordinal -> Integer.parseInt(ordinal) + 1)
        .max()
        .orElse(0);
  }

  /** Names of the first nodes of a StatefulSet. */
  private static List<String> nodes(String set, int count) {
    return IntStream.range(0, count).mapToObj(n -> set + "-" + n).toList();
  }

  /**
   * Nothing changes in this pass.
   *
   * @param there existing nodes
   * @param draining nodes that the operator drains or may drain
   * @param why reason
   */
  static StoragePlan unchanged(int there, Set<String> draining, String why) {
    return new StoragePlan(
        there, List.of(), List.of(), Set.copyOf(draining), Optional.of(why), false);
  }

  /** The set has the desired size. */
  public static StoragePlan settled(int wanted, Set<String> draining) {
    return new StoragePlan(wanted, List.of(), List.of(), draining, Optional.empty(), false);
  }

  /**
   * Whether there is nothing to drain or to cancel.
   *
   * @param draining nodes that the operator drains
   * @param set name of the StatefulSet
   */
  public static boolean settled(int wanted, int there, Set<String> draining, String set) {
    return there <= wanted && nodes(set, wanted).stream().noneMatch(draining::contains);
  }

  /**
   * What to do.
   *
   * @param wanted desired number of nodes
   * @param there existing nodes
   * @param draining nodes that the operator drains
   * @param leaving remaining replicas of draining nodes
   * @param set name of the StatefulSet
   */
  static StoragePlan of(
      int wanted, int there, Set<String> draining, Map<String, Long> leaving, String set) {
    var leave = new ArrayList<String>();
    var remembered = new TreeSet<>(draining);
    int replicas = Math.max(wanted, there);
    boolean last = true;
    var waiting = new ArrayList<String>();
    List<String> all = nodes(set, Math.max(wanted, there));
    for (int n = there - 1; n >= wanted; n--) {
      String node = all.get(n);
      Optional<Long> left = Optional.ofNullable(leaving.get(node));
      if (left.isEmpty()) {
        leave.add(node);
      }
      remembered.add(node);
      last = last && left.filter(l -> l == 0).isPresent();
      if (last) {
        replicas = n;
      } else {
        waiting.add(
            left.map(l -> node + " has " + l + " replicas left")
                .orElse(node + " is to be drained"));
      }
    }
    List<String> stay =
        IntStream.range(0, wanted).mapToObj(all::get).filter(remembered::contains).toList();
    stay.forEach(remembered::remove);
    return new StoragePlan(
        replicas,
        List.copyOf(leave),
        stay.stream().filter(leaving::containsKey).toList(),
        Set.copyOf(remembered),
        waiting.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", waiting)),
        false);
  }
}
