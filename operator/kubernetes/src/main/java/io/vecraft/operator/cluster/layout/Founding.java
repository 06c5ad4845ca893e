package io.vecraft.operator.cluster.layout;

import com.google.common.base.Splitter;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.vecraft.crd.cluster.ClusterSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How the journal of a cluster was created, which never changes. Its StatefulSet shows that, and
 * its claims record it for the time without a set.
 *
 * @param compact whether its Pods run {@code serve} beside etcd, on a volume with a folder for each
 * @param members the journal nodes that it began with
 */
public record Founding(boolean compact, int members) {
  /** Begins the argument that lists the founding members. */
  public static final String MEMBERS = "--members=";

  private static final String LAYOUT = "vecraft.io/layout";
  private static final String FOUNDERS = "vecraft.io/founders";
  private static final String COMPACT = "compact";

  /** Of a new cluster. */
  public static Founding of(ClusterSpec spec) {
    return new Founding(spec.wantsCompact(), spec.journal().replicas());
  }

  /** Of a journal whose set or Pods have these arguments. */
  public static Optional<Founding> of(List<String> arguments) {
    return arguments.stream()
        .filter(argument -> argument.startsWith(MEMBERS))
        .findFirst()
        .map(list ->
            new Founding(
                arguments.getFirst().equals("serve"), Splitter.on(',').splitToList(list).size()));
  }

  /**
   * What a claim records. One that was made by hand, or by an earlier release, may record nothing.
   */
  public static Optional<Founding> recordedIn(HasMetadata claim) {
    Map<String, String> all =
        Optional.ofNullable(claim.getMetadata().getAnnotations()).orElse(Map.of());
    return Optional.ofNullable(all.get(FOUNDERS))
        .filter(count -> count.matches("[135]"))
        .map(count -> new Founding(COMPACT.equals(all.get(LAYOUT)), Integer.parseInt(count)));
  }

  /** The annotations of its claims. */
  public Map<String, String> annotations() {
    return Map.of(LAYOUT, compact ? COMPACT : "separate", FOUNDERS, Integer.toString(members));
  }

  /** The Pods in which a managed etcd runs. */
  public Component etcdPods() {
    return compact ? Component.JOURNAL : Component.ETCD;
  }
}
