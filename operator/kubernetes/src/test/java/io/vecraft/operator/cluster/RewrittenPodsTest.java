package io.vecraft.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Pod;
import io.vecraft.operator.etcd.MemberPod;
import io.vecraft.operator.roll.PodState;
import io.vecraft.operator.status.PodTrouble;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Admission rewrites images and adds sidecars, in workloads or in Pods. */
class RewrittenPodsTest {
  private static final String FIRST = "image: 'vecraft:1'";
  private static final String SECOND = "image: 'vecraft:2'";
  private static final String JOURNAL = "/statefulsets/main-journal";
  private static final String TEMPLATE = "/spec/template";

  private final PassesOverACluster main = new PassesOverACluster();

  RewrittenPodsTest() throws IOException {
    main.pass(FIRST);
  }

  @AfterEach
  void close() {
    main.close();
  }

  /** Pins the image of a Pod or template, and puts a sidecar first. */
  private static void admit(JsonNode pod) {
    ArrayNode containers = pod.withArray("/spec/containers");
    if (containers.size() == 1) {
      var own = (ObjectNode) containers.get(0);
      own.put("image", "mirror/" + own.path("image").asText() + "@sha256:0123");
      containers.insertObject(0).put("name", "proxy").put("image", "proxy:1");
    }
  }

  private void admitWorkloads() {
    main.kubernetes.find("/apis/apps/").forEach(workload -> admit(workload.at(TEMPLATE)));
    main.rollOut();
  }

  private String journalImage() {
    return main.object(JOURNAL)
        .at(TEMPLATE + "/spec/containers")
        .findValuesAsText("image")
        .getLast();
  }

  @Test
  void rewrittenWorkloadsAreSettledAndNotAppliedAgain() {
    admitWorkloads();

    assertThat(main.writesOfPass(FIRST, "/apis/apps/")).isEmpty();
    assertThat(main.pass(FIRST).condition("RolledOut").orElseThrow().holds()).isTrue();
  }

  @Test
  void rewrittenWorkloadsGetANewImageOnceItWorks() {
    admitWorkloads();
    main.pass(SECOND);
    assertThat(journalImage()).contains("vecraft:1");

    admitWorkloads();
    main.pass(SECOND);

    assertThat(journalImage()).isEqualTo("vecraft:2");
  }

  @Test
  void anImageThatAnotherClientHasSetIsReverted() throws IOException {
    ObjectNode journal = main.object(JOURNAL);
    journal.withObject(TEMPLATE + "/spec/containers/0").put("image", "vecraft:other");
    journal
        .withArray("/metadata/managedFields")
        .addObject()
        .put("manager", "kubectl-set")
        .withObject("/fieldsV1/f:spec/f:template/f:spec/f:containers/k:{\"name\":\"journal\"}")
        .putObject("f:image");

    main.pass(FIRST);

    assertThat(journalImage()).isEqualTo("vecraft:1");
  }

  @Test
  void aCorrectedSettingReachesARewrittenPodThatHasNotStarted() throws IOException {
    ObjectNode pod = main.putPod(JOURNAL, "main-journal-0");
    admit(pod);
    pod.withObject("/status/conditions/0").put("type", "PodScheduled").put("status", "False");
    main.rollOut();
    main.object(JOURNAL).withObject("/status").put("updatedReplicas", 0);
    // No process without data gets ready before the journal.
    main.kubernetes.find("/deployments/").forEach(one -> one.withObject("/status").removeAll());

    assertThat(main.writesOfPass(FIRST, "/pods/"))
        .containsExactly("DELETE /api/v1/namespaces/data/pods/main-journal-0");
  }

  @Test
  void aSidecarInFirstPlaceHidesNoCrash() throws IOException {
    ObjectNode stored = main.putPod(JOURNAL, "main-journal-0");
    admit(stored);
    ArrayNode states = stored.putObject("status").putArray("containerStatuses");
    states
        .addObject()
        .put("name", "proxy")
        .withObject("/state/running")
        .put("startedAt", "2026-01-01T00:00:00Z");
    states
        .addObject()
        .put("name", "journal")
        .withObject("/state/waiting")
        .put("reason", "CrashLoopBackOff");
    Pod pod = main.kubernetes.client().pods().withName("main-journal-0").get();

    assertThat(PodTrouble.of(pod).map(PodTrouble::reason)).contains("Crashing");
    assertThat(PodState.of(pod, main.now()).phase()).isEqualTo(PodState.Phase.CRASHING);
  }

  @Test
  void aSidecarInFirstPlaceHidesNoLostEtcdMember() throws IOException {
    ObjectNode stored = main.putPod("/statefulsets/main-etcd", "main-etcd-0");
    admit(stored);
    stored
        .putObject("status")
        .putArray("containerStatuses")
        .addObject()
        .put("name", "etcd")
        .put("restartCount", 3)
        .withObject("/state/terminated")
        .put("message", "couldn't find local name");

    assertThat(MemberPod.of(main.kubernetes.client().pods().withName("main-etcd-0").get()).lost())
        .isTrue();
  }

  /** Any change of a template would restart its Pods. */
  @Test
  void templatesOfAnEarlierReleaseStayUntilTheirImageChanges() throws IOException {
    List<JsonNode> workloads = main.kubernetes.find("/apis/apps/");
    workloads.forEach(one -> one.withObject(TEMPLATE + "/metadata").remove("annotations"));
    List<JsonNode> templates =
        workloads.stream().map(one -> one.at(TEMPLATE).<JsonNode>deepCopy()).toList();

    main.pass(FIRST);
    assertThat(workloads).map(one -> one.at(TEMPLATE)).isEqualTo(templates);

    // A StatefulSet is recreated over its Pods when its volumes grow.
    JsonNode journal = main.object(JOURNAL).at(TEMPLATE);
    main.putPod(JOURNAL, "main-journal-0");
    main.kubernetes.remove(JOURNAL);
    main.pass(FIRST);
    assertThat(main.object(JOURNAL).at(TEMPLATE)).isEqualTo(journal);

    main.pass(SECOND);
    assertThat(main.object(JOURNAL).at(TEMPLATE)).as("the image is untried").isEqualTo(journal);
    main.rollOut();
    main.pass(SECOND);
    assertThat(
            main.object(JOURNAL)
                .at(TEMPLATE + "/metadata/annotations")
                .findValuesAsText("vecraft.io/image"))
        .containsExactly("vecraft:2");
  }
}
