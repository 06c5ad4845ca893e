package io.vecraft.operator.cluster.pods;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Gives the processes that hold replicas the zone of their machine. A Pod cannot read that label,
 * so the operator copies it into an annotation, which the Pod has as a file.
 *
 * <p>If several machines share the only zone, each counts as a zone, so that replicas still avoid
 * each other. Safe for concurrent use.
 */
public final class Zones {
  private static final String LABEL = "topology.kubernetes.io/zone";
  private static final String ANNOTATION = "vecraft.io/zone";
  private static final String VOLUME = "zone";
  private static final String DIRECTORY = "/etc/vecraft/zone";
  private static final Duration KEPT = Duration.ofMinutes(1);
  private static final long PAGE = 100;

  private final Clock clock;
  private Map<String, String> byNode = Map.of();
  private Instant read = Instant.MIN;

  public Zones(Clock clock) {
    this.clock = clock;
  }

  /**
   * The objects with that file, if there are zones. A set keeps it, since a change restarts its
   * Pods.
   */
  public List<HasMetadata> in(
      List<HasMetadata> objects, Map<String, StatefulSet> sets, KubernetesClient client) {
    boolean exist =
        !known(client, false).isEmpty()
            || sets.values().stream()
                .anyMatch(set -> hasFile(set.getSpec().getTemplate().getSpec()));
    return objects.stream()
        .map(object ->
            exist
                    && object instanceof StatefulSet set
                    && set
                        .getSpec()
                        .getTemplate()
                        .getSpec()
                        .getContainers()
                        .getFirst()
                        .getArgs()
                        .stream()
                        .anyMatch(argument -> argument.startsWith("--zone="))
                ? withFile(set)
                : object)
        .toList();
  }

  /** A variable and no argument, so that an earlier image still starts. */
  private static StatefulSet withFile(StatefulSet set) {
    return new StatefulSetBuilder(set)
        .editSpec()
        .editTemplate()
        .editSpec()
        .addNewVolume()
        .withName(VOLUME)
        .withNewDownwardAPI()
        .addNewItem()
        .withPath(VOLUME)
        .withNewFieldRef("v1", "metadata.annotations['" + ANNOTATION + "']")
        .endItem()
        .endDownwardAPI()
        .endVolume()
        .editFirstContainer()
        .addToVolumeMounts(PodParts.mount(VOLUME, DIRECTORY, true))
        .addToEnv(PodParts.env("VECRAFT_ZONE_FILE", DIRECTORY + "/" + VOLUME))
        .endContainer()
        .endSpec()
        .endTemplate()
        .endSpec()
        .build();
  }

  private static boolean hasFile(PodSpec pod) {
    return pod.getVolumes().stream().anyMatch(volume -> volume.getName().equals(VOLUME));
  }

  /** Annotates the Pods that have got their machines. */
  public void annotate(
      Map<String, StatefulSet> sets, Supplier<List<Pod>> pods, KubernetesClient client) {
    if (sets.values().stream().noneMatch(set -> hasFile(set.getSpec().getTemplate().getSpec()))) {
      return;
    }
    for (Pod pod : pods.get()) {
      String node = pod.getSpec().getNodeName();
      if (node != null
          && hasFile(pod.getSpec())
          && !pod.getMetadata().getAnnotations().containsKey(ANNOTATION)) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch
            .withObject("/metadata/annotations")
            .put(
                ANNOTATION,
                known(client, !known(client, false).containsKey(node)).getOrDefault(node, node));
        client.resource(pod).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
      }
    }
  }

  /** The zones of nodes, by their names; empty if they share one or cannot be read. */
  public Map<String, String> ofNodes(KubernetesClient client) {
    return known(client, false);
  }

  private synchronized Map<String, String> known(KubernetesClient client, boolean fresh) {
    if (fresh || read.isBefore(clock.instant().minus(KEPT))) {
      Map<String, String> all = list(client);
      byNode = all.size() == 1 || Set.copyOf(all.values()).size() > 1 ? all : Map.of();
      read = clock.instant();
    }
    return byNode;
  }

  /** Empty for an operator that is confined to namespaces. */
  private static Map<String, String> list(KubernetesClient client) {
    var all = new HashMap<String, String>();
    try {
      var options = new ListOptionsBuilder().withLimit(PAGE);
      do {
        var page = client.nodes().withLabel(LABEL).list(options.build());
        for (Node node : page.getItems()) {
          all.put(node.getMetadata().getName(), node.getMetadata().getLabels().get(LABEL));
        }
        options.withContinue(page.getMetadata().getContinue());
      } while (options.hasContinue() && !options.getContinue().isEmpty());
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
    }
    return all;
  }
}
