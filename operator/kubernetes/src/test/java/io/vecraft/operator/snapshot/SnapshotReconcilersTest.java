package io.vecraft.operator.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.snapshot.ScheduleStatus;
import io.vecraft.crd.snapshot.SnapshotStatus;
import io.vecraft.crd.snapshot.VecraftSnapshot;
import io.vecraft.crd.snapshot.VecraftSnapshotSchedule;
import io.vecraft.operator.cluster.FakeKubernetes;
import io.vecraft.operator.status.GuardedPasses;
import io.vecraft.operator.status.Shutdown;
import io.vecraft.operator.status.StalledResources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots and schedules, with an API server and gateways that keep what they are sent. */
class SnapshotReconcilersTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String RESOURCES = "/apis/vecraft.io/v1alpha1/namespaces/data/";
  private static final Instant NOW = Instant.parse("2026-12-06T03:00:05Z");

  private final FakeKubernetes kubernetes = new FakeKubernetes();
  private final HttpServer gateway =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  /** Of the gateway, by name; the request id is kept in each. */
  private final Map<String, ObjectNode> snapshots = new TreeMap<>();

  private final List<String> requests = new ArrayList<>();
  private final List<VecraftSnapshotSchedule> schedules = new ArrayList<>();
  private final ScheduleMetrics metrics = new ScheduleMetrics();
  private int failure;

  SnapshotReconcilersTest() throws IOException {
    gateway.createContext("/v1/snapshots", this::handle);
    gateway.start();
    String endpoint = "http://127.0.0.1:" + gateway.getAddress().getPort();
    kubernetes.put(
        RESOURCES + "vecraftclusters/main",
        """
        {"apiVersion": "vecraft.io/v1alpha1", "kind": "VecraftCluster",
         "metadata": {"name": "main", "namespace": "data"}, "spec": {"image": "vecraft:1"},
         "status": {"endpoint": "%s", "bootstrapKeySecret": "first"}}
        """
            .formatted(endpoint));
    kubernetes.put(
        "/api/v1/namespaces/data/secrets/first",
        "{\"kind\": \"Secret\", \"apiVersion\": \"v1\", \"data\": {\"key\": \"a2V5\"}}");
  }

  @AfterEach
  void close() {
    kubernetes.close();
    gateway.stop(0);
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String name = path.substring(path.lastIndexOf('/') + 1);
    JsonNode body = JSON.readTree(exchange.getRequestBody().readAllBytes());
    requests.add(exchange.getRequestMethod() + " " + name);
    int status = failure;
    ObjectNode answer = JSON.createObjectNode();
    answer.putObject("error").put("code", "some_code").put("message", "told by the gateway");
    if (status == 0 && exchange.getRequestMethod().equals("POST")) {
      String id = exchange.getRequestHeaders().getFirst("X-Request-Id");
      ObjectNode made =
          JSON.createObjectNode()
              .put("name", body.path("name").asText())
              .put("hlc", "7")
              .put("time", body.path("at").asText(NOW.toString()))
              .put("request", id);
      if (body.has("keep_s")) {
        made.put("expires", NOW.plusSeconds(body.path("keep_s").asLong()).toString());
      }
      ObjectNode present = snapshots.putIfAbsent(body.path("name").asText(), made);
      boolean isOther = present != null && !present.path("request").asText().equals(id);
      status = isOther ? 409 : 201;
      answer = isOther ? answer : made;
    } else if (status == 0) {
      ObjectNode found =
          exchange.getRequestMethod().equals("GET") ? snapshots.get(name) : snapshots.remove(name);
      status = found == null ? 404 : 200;
      answer = found == null ? answer : found;
    }
    byte[] bytes = JSON.writeValueAsBytes(answer);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private static <T> T resource(Class<T> type, String metadata, String spec) {
    return new KubernetesSerialization()
        .unmarshal(
            """
            apiVersion: vecraft.io/v1alpha1
            kind: %s
            metadata: {name: weekly, namespace: data, generation: 1, uid: u1%s}
            spec: {cluster: main%s}
            """
                .formatted(type.getSimpleName(), metadata, spec),
            type);
  }

  private static Clock at(Instant time) {
    return Clock.fixed(time, ZoneOffset.UTC);
  }

  /** A pass over a snapshot, which has the resulting status then. */
  private ConditionState pass(VecraftSnapshot snapshot, Instant time) {
    new SnapshotReconciler(at(time), new Shutdown())
        .reconcile(snapshot, kubernetes.context())
        .getResource()
        .ifPresent(changed -> snapshot.setStatus(changed.getStatus()));
    return snapshot.getStatus().condition("Ready").orElseThrow();
  }

  @Test
  void aSnapshotIsCreatedOnceAndFollowed() {
    VecraftSnapshot snapshot = resource(VecraftSnapshot.class, "", ", keepFor: 1d");
    failure = 504;
    assertThat(pass(snapshot, NOW).reason()).isEqualTo("Waiting");
    assertThat(snapshot.getStatus().conditions().getFirst().message()).contains("told by the");
    failure = 0;
    assertThat(pass(snapshot, NOW).holds()).isTrue();
    SnapshotStatus status = snapshot.getStatus();
    assertThat(status.name()).isEqualTo("weekly");
    assertThat(status.hlc()).isEqualTo("7");
    assertThat(status.expires()).isEqualTo("2026-12-07T03:00:05Z");
    assertThat(pass(snapshot, NOW).holds()).isTrue();
    failure = 503;
    assertThat(pass(snapshot, NOW).reason()).isEqualTo("Unreachable");
    assertThat(snapshot.getStatus().hlc()).isEqualTo("7");
    failure = 0;
    snapshots.clear();
    assertThat(pass(snapshot, NOW).reason()).isEqualTo("Missing");
    assertThat(pass(snapshot, NOW.plusSeconds(86_400)).reason()).isEqualTo("Expired");
    assertThat(requests.stream().filter(r -> r.startsWith("POST"))).hasSize(1);
  }

  @Test
  void aSnapshotThatCannotBeRestoredIsNotReady() {
    VecraftSnapshot snapshot = resource(VecraftSnapshot.class, "", "");
    assertThat(pass(snapshot, NOW).holds()).isTrue();
    snapshots.values().forEach(s -> s.put("problem", "the archive has a gap"));
    ConditionState ready = pass(snapshot, NOW);
    assertThat(ready.holds()).isFalse();
    assertThat(ready.reason()).isEqualTo("NotRestorable");
    assertThat(ready.message()).isEqualTo("the archive has a gap");
    snapshots.values().forEach(s -> s.remove("problem"));
    assertThat(pass(snapshot, NOW).holds()).isTrue();
  }

  @Test
  void aSnapshotThatCannotBeRestoredReplacesNoOtherAndIsKept() throws IOException {
    VecraftSnapshotSchedule schedule =
        resource(
            VecraftSnapshotSchedule.class,
            ", creationTimestamp: \"2026-12-01T12:00:00Z\"",
            ", schedule: 0 3 * * 0, keepLast: 1");
    pass(schedule, NOW);
    ready("weekly-202612060300");
    pass(schedule, NOW.plusSeconds(7 * 86_400));
    ObjectNode second =
        (ObjectNode) kubernetes.find("/vecraftsnapshots/weekly-202612130300").getFirst();
    second
        .putObject("status")
        .put("hlc", "7")
        .putArray("conditions")
        .addObject()
        .put("type", "Ready")
        .put("status", "False")
        .put("reason", "NotRestorable")
        .put("message", "a gap");
    kubernetes.put(RESOURCES + "vecraftsnapshots/weekly-202612130300", second.toString());
    pass(schedule, NOW.plusSeconds(14 * 86_400));
    assertThat(created()).hasSize(3);
  }

  @Test
  void aNameInUseIsAdoptedUnlessItHasAnotherMoment() {
    snapshots.put("weekly", JSON.createObjectNode().put("request", "another").put("hlc", "5"));
    VecraftSnapshot returned = resource(VecraftSnapshot.class, "", "");
    assertThat(pass(returned, NOW).holds()).isTrue();
    assertThat(returned.getStatus().hlc()).isEqualTo("5");
    ConditionState ready = pass(resource(VecraftSnapshot.class, "", ", at: '6'"), NOW);
    assertThat(ready.reason()).isEqualTo("Refused");
    assertThat(ready.message()).contains("told by the gateway");
  }

  @Test
  void onlyTheSnapshotOfTheResourceIsDeletedWithIt() {
    String deleted = ", deletionTimestamp: \"%s\"".formatted(NOW);
    var reconciler = new SnapshotReconciler(at(NOW), new Shutdown());
    for (String policy : new String[] {"Retain", "Delete"}) {
      VecraftSnapshot snapshot =
          resource(VecraftSnapshot.class, deleted, ", deletionPolicy: " + policy);
      pass(snapshot, NOW);
      assertThat(reconciler.cleanup(snapshot, kubernetes.context()).isRemoveFinalizer()).isTrue();
      assertThat(snapshots.containsKey("weekly")).as(policy).isEqualTo(policy.equals("Retain"));
      snapshots.clear();
      snapshots.put("weekly", JSON.createObjectNode().put("hlc", "8"));
      assertThat(reconciler.cleanup(snapshot, kubernetes.context()).isRemoveFinalizer()).isTrue();
      assertThat(snapshots).as("another one").containsKey("weekly");
      failure = 503;
      assertThat(reconciler.cleanup(snapshot, kubernetes.context()).isRemoveFinalizer())
          .isEqualTo(policy.equals("Retain"));
      failure = 0;
      snapshots.clear();
    }
  }

  @Test
  @SuppressWarnings("unchecked")
  void aTerminatingNamespaceLeavesSnapshotsInTheArchive() throws Exception {
    VecraftSnapshot snapshot = resource(VecraftSnapshot.class, "", ", deletionPolicy: Delete");
    pass(snapshot, NOW);
    var shutdown = new Shutdown();
    var guarded =
        (Cleaner<VecraftSnapshot>)
            GuardedPasses.of(
                new SnapshotReconciler(at(NOW), shutdown),
                at(NOW),
                shutdown,
                new StalledResources());
    kubernetes.refuseCreations(403, "NamespaceTerminating");

    assertThat(guarded.cleanup(snapshot, kubernetes.context()).isRemoveFinalizer()).isTrue();
    assertThat(snapshots).containsKey("weekly");
  }

  private ScheduleStatus pass(VecraftSnapshotSchedule schedule, Instant time) {
    schedules.clear();
    schedules.add(schedule);
    new ScheduleReconciler(at(time), new Shutdown(), metrics)
        .reconcile(schedule, kubernetes.context(schedules))
        .getResource()
        .ifPresent(changed -> schedule.setStatus(changed.getStatus()));
    return schedule.getStatus();
  }

  /** The series of the gauge that the alert reads. */
  private List<String> failing() {
    return metrics.collect().getFirst().samples.stream()
        .map(sample -> sample.labelValues + " " + sample.value)
        .toList();
  }

  private List<String> created() {
    return kubernetes.find("/vecraftsnapshots/").stream()
        .map(s -> s.at("/metadata/name").asText())
        .toList();
  }

  @Test
  void aScheduleCreatesASnapshotForEachRunAndKeepsTheLast() throws IOException {
    VecraftSnapshotSchedule schedule =
        resource(
            VecraftSnapshotSchedule.class,
            ", creationTimestamp: \"2026-12-01T12:00:00Z\"",
            ", schedule: 0 3 * * 0, keepFor: 52w, keepLast: 1");
    ScheduleStatus status = pass(schedule, NOW);
    assertThat(status.last()).isEqualTo("2026-12-06T03:00:00Z");
    assertThat(status.next()).isEqualTo("2026-12-13T03:00:00Z");
    assertThat(status.conditions().getFirst().holds()).isTrue();
    assertThat(created()).containsExactly("weekly-202612060300");
    JsonNode first = kubernetes.find("/vecraftsnapshots/").getFirst();
    assertThat(first.at("/spec/keepFor").asText()).isEqualTo("52w");
    assertThat(first.at("/spec/deletionPolicy").asText()).isEqualTo("Delete");
    assertThat(first.at("/metadata/labels/vecraft.io~1schedule").asText()).isEqualTo("weekly");

    // The status of the first pass is lost: its run is not repeated.
    schedule.setStatus(null);
    pass(schedule, NOW);
    assertThat(created()).hasSize(1);

    ready("weekly-202612060300");
    pass(schedule, NOW.plusSeconds(7 * 86_400));
    assertThat(created()).containsExactly("weekly-202612060300", "weekly-202612130300");
    ready("weekly-202612130300");
    pass(schedule, NOW.plusSeconds(7 * 86_400 + 60));
    assertThat(created()).containsExactly("weekly-202612130300");
  }

  private void ready(String name) throws IOException {
    ObjectNode snapshot = (ObjectNode) kubernetes.find("/vecraftsnapshots/" + name).getFirst();
    snapshot.putObject("status").put("hlc", "7");
    kubernetes.put(RESOURCES + "vecraftsnapshots/" + name, snapshot.toString());
  }

  @Test
  void aWrongExpressionIsReported() {
    VecraftSnapshotSchedule schedule =
        resource(
            VecraftSnapshotSchedule.class,
            ", creationTimestamp: \"2026-12-01T12:00:00Z\"",
            ", schedule: every sunday");
    ScheduleStatus status = pass(schedule, NOW);
    assertThat(status.conditions())
        .singleElement()
        .satisfies(ready -> {
          assertThat(ready.reason()).isEqualTo("Refused");
          assertThat(ready.message()).contains("every sunday");
        });
    assertThat(created()).isEmpty();
    assertThat(failing()).containsExactly("[data, main, weekly] 1.0");
    schedules.clear();
    assertThat(failing()).as("after its deletion").isEmpty();
  }

  private ConditionState late(VecraftSnapshotSchedule schedule, Instant time) {
    return pass(schedule, time).conditions().stream()
        .filter(condition -> condition.type().equals("Late"))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScheduleIsLateWhileARunHasNoSnapshot(boolean immediate) throws IOException {
    VecraftSnapshotSchedule schedule =
        resource(
            VecraftSnapshotSchedule.class,
            ", creationTimestamp: \"%s\"".formatted(immediate ? NOW : NOW.minusSeconds(3_600)),
            ", schedule: 0 3 * * 0, immediate: " + immediate);
    assertThat(late(schedule, NOW).reason()).isEqualTo("OnTime");
    String name = created().getFirst();
    var serialization = new KubernetesSerialization();
    VecraftSnapshot snapshot = resource(VecraftSnapshot.class, "", "");
    failure = 503;
    pass(snapshot, NOW);
    ObjectNode stored = (ObjectNode) kubernetes.find("/vecraftsnapshots/" + name).getFirst();
    stored.set("status", JSON.readTree(serialization.asJson(snapshot.getStatus())));
    kubernetes.put(RESOURCES + "vecraftsnapshots/" + name, stored.toString());

    ConditionState retrying = late(schedule, NOW.plusSeconds(60));
    assertThat(retrying.holds()).isFalse();
    assertThat(retrying.reason()).isEqualTo("Retrying");
    assertThat(retrying.message()).contains(name, "told by the gateway");
    assertThat(failing()).containsExactly("[data, main, weekly] 0.0");

    Instant later = NOW.plus(SchedulePlan.PATIENCE);
    ConditionState missing = late(schedule, later);
    assertThat(missing.holds()).isTrue();
    assertThat(missing.reason()).isEqualTo("SnapshotMissing");
    assertThat(missing.message()).contains("2026-12-06T03:00:00Z");
    assertThat(failing()).containsExactly("[data, main, weekly] 1.0");

    ready(name);
    assertThat(late(schedule, later).holds()).isFalse();
    assertThat(late(schedule, later).reason()).isEqualTo("OnTime");
    assertThat(failing()).containsExactly("[data, main, weekly] 0.0");
  }
}
