package io.vecraft.operator.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;

/**
 * The controllers of Kubernetes: StatefulSets that replace no Pod by themselves, Deployments,
 * claims that get a volume with their first Pod, a scheduler, and budgets.
 */
final class Controllers {
  private final World world;
  private final Api api;

  Controllers(World world) {
    this.world = world;
    this.api = world.api;
  }

  /** One step of each. A Pod is removed and created in one step, and scheduled in the next. */
  void step() {
    world.pods().stream().filter(Pod::isDeleted).forEach(pod -> api.remove(Api.PODS, pod.name()));
    api.all(Api.SETS).stream().filter(Api::isDeleted).forEach(this::removeSet);
    api.all(Api.CLAIMS).forEach(this::manageClaim);
    world.pods().stream().filter(pod -> !pod.isScheduled()).forEach(this::schedule);
    api.all(Api.SETS).forEach(this::manageSet);
    api.all(Api.DEPLOYMENTS).forEach(this::manageDeployment);
  }

  private void removeSet(JsonNode set) {
    api.remove(Api.SETS, Api.name(set));
    if (set.at("/spec/persistentVolumeClaimRetentionPolicy/whenDeleted")
        .asText()
        .equals("Delete")) {
      api.all(Api.CLAIMS).stream()
          .map(Api::name)
          .filter(claim -> Pod.setOf(claim).equals("data-" + Api.name(set)))
          .forEach(claim -> world.guarded("a set's policy", () -> api.delete(Api.CLAIMS, claim)));
    }
  }

  /** A claim outlives its deletion while a scheduled Pod uses it. */
  private void manageClaim(JsonNode claim) {
    String pod = Api.name(claim).substring("data-".length());
    if (Api.isDeleted(claim)) {
      if (world.pod(pod).filter(Pod::isScheduled).isEmpty()) {
        api.remove(Api.CLAIMS, Api.name(claim));
        world.erase(pod);
      }
    } else if (claim.path("status").has("capacity")) {
      bind(claim);
    }
  }

  private void bind(JsonNode claim) {
    ObjectNode status = Api.object().put("phase", "Bound");
    status.set("capacity", claim.path("spec").path("resources").path("requests"));
    api.setStatus(Api.CLAIMS, Api.name(claim), status);
  }

  /** Each Pod of a set needs a machine of its own, and keeps that with its volume. */
  private void schedule(Pod pod) {
    Optional<ObjectNode> claim =
        api.get(Api.CLAIMS, pod.claim()).filter(one -> !Api.isDeleted(one));
    boolean fits =
        !pod.memory().equals(Manifest.TOO_MUCH_MEMORY)
            && (!pod.hasVolume() || (claim.isPresent() && world.hasRoom(pod.name())));
    if (fits) {
      ObjectNode placed = Api.object();
      placed
          .putObject("spec")
          .put("nodeName", "machine-" + (pod.hasVolume() ? Pod.ordinal(pod.name()) : 0));
      api.patch(Api.PODS, pod.name(), placed);
      claim.ifPresent(this::bind);
      return;
    }
    ObjectNode status = Api.object().put("phase", "Pending");
    status
        .putArray("conditions")
        .addObject()
        .put("type", "PodScheduled")
        .put("status", "False")
        .put("reason", "Unschedulable")
        .put("message", "no machine has room");
    api.setStatus(Api.PODS, pod.name(), status);
  }

  private void manageSet(JsonNode set) {
    int replicas = set.path("spec").path("replicas").asInt();
    for (int n = 0; n < replicas; n++) {
      String pod = Api.name(set) + "-" + n;
      if (api.get(Api.CLAIMS, "data-" + pod).isEmpty()) {
        ObjectNode claim = set.at("/spec/volumeClaimTemplates/0").deepCopy();
        claim.putObject("status").put("phase", "Pending");
        api.patch(Api.CLAIMS, "data-" + pod, claim);
      }
      if (api.get(Api.PODS, pod).isEmpty()) {
        create(set, pod);
      }
    }
    for (Pod pod : podsOf(set)) {
      if (Pod.ordinal(pod.name()) >= replicas) {
        api.delete(Api.PODS, pod.name());
        if (set.at("/spec/persistentVolumeClaimRetentionPolicy/whenScaled")
            .asText()
            .equals("Delete")) {
          world.guarded("a set's policy", () -> api.delete(Api.CLAIMS, pod.claim()));
        }
      } else if (!Api.isOwned(pod.json(), set)) {
        api.patch(Api.PODS, pod.name(), ownedBy(set));
      }
    }
  }

  /** One Pod stands for all of a revision. It ends once that of a later revision is ready. */
  private void manageDeployment(JsonNode deployment) {
    String newest = Api.name(deployment) + "-" + revision(deployment);
    boolean runs = deployment.path("spec").path("replicas").asInt() > 0;
    if (runs && api.get(Api.PODS, newest).isEmpty()) {
      create(deployment, newest);
    }
    boolean isRolledOut = world.pod(newest).filter(Pod::isReady).isPresent();
    for (Pod pod : podsOf(deployment)) {
      if (!runs || (!pod.name().equals(newest) && (isRolledOut || !pod.isReady()))) {
        api.delete(Api.PODS, pod.name());
      }
    }
  }

  private String revision(JsonNode workload) {
    return world.revisions.computeIfAbsent(
        workload.path("spec").path("template"),
        template -> Integer.toHexString(template.hashCode()));
  }

  private static ObjectNode ownedBy(JsonNode owner) {
    ObjectNode object = Api.object();
    object
        .putObject("metadata")
        .putArray("ownerReferences")
        .addObject()
        .put("name", Api.name(owner))
        .put("uid", owner.at("/metadata/uid").asText());
    return object;
  }

  /** The Pod lacks what neither the operator nor a model reads, because lists of Pods are dear. */
  private void create(JsonNode workload, String name) {
    JsonNode template = workload.path("spec").path("template");
    ObjectNode pod = ownedBy(workload).put("apiVersion", "v1").put("kind", "Pod");
    pod.withObject("/metadata").setAll(template.path("metadata").<ObjectNode>deepCopy());
    pod.withObject("/metadata/labels").put("controller-revision-hash", revision(workload));
    for (String kind : List.of("containers", "initContainers")) {
      for (JsonNode whole : template.path("spec").path(kind)) {
        ObjectNode container =
            pod.withArray("/spec/" + kind).addObject().setAll((ObjectNode) whole);
        container.retain("name", "image", "args", "env", "ports", "resources");
      }
    }
    pod.putObject("status").put("phase", "Pending");
    api.patch(Api.PODS, name, pod);
  }

  List<Pod> podsOf(JsonNode workload) {
    JsonNode selector = workload.path("spec").path("selector");
    return world.pods().stream().filter(pod -> Api.isSelected(pod.json(), selector)).toList();
  }

  /** Writes the status of all workloads. */
  void report() {
    for (String kind : List.of(Api.SETS, Api.DEPLOYMENTS)) {
      for (JsonNode workload : api.all(kind)) {
        String revision = revision(workload);
        List<Pod> pods = podsOf(workload);
        ObjectNode status =
            Api.object()
                .put("observedGeneration", workload.path("metadata").path("generation").asInt())
                .put("replicas", pods.size())
                .put("readyReplicas", pods.stream().filter(Pod::isReady).count())
                .put(
                    "updatedReplicas",
                    pods.stream()
                        .filter(pod -> !pod.isDeleted() && pod.revision().equals(revision))
                        .count());
        api.setStatus(
            kind,
            Api.name(workload),
            kind.equals(Api.SETS) ? status.put("updateRevision", revision) : status);
      }
    }
  }

  /** Whether the budgets allow the eviction of a Pod with a volume. Two budgets allow none. */
  boolean mayEvict(Pod pod) {
    List<ObjectNode> budgets =
        api.all(Api.BUDGETS).stream()
            .filter(
                one -> pod.isScheduled() && Api.isSelected(pod.json(), one.at("/spec/selector")))
            .toList();
    if (budgets.size() != 1) {
      return budgets.isEmpty();
    }
    JsonNode spec = budgets.getFirst().path("spec");
    List<Pod> pods = podsOf(budgets.getFirst());
    long spare = pods.stream().filter(Pod::isReady).count() + spec.path("maxUnavailable").asInt();
    for (String set : pods.stream().map(one -> Pod.setOf(one.name())).distinct().toList()) {
      // A budget allows nothing while the number of expected Pods is unknown.
      spare -=
          api.get(Api.SETS, set)
              .map(one -> one.at("/spec/replicas").asInt())
              .orElse(Integer.MAX_VALUE);
    }
    return pod.isReady()
        ? spare > 0
        : spare >= 0 || spec.path("unhealthyPodEvictionPolicy").asText().equals("AlwaysAllow");
  }
}
