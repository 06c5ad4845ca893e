package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.DeclaredDatabase.edit;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import io.fabric8.kubernetes.api.model.Secret;
import io.vecraft.crd.cluster.VecraftCluster;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A cluster that has written three times its journal volume returns onto one of that size. */
@Tag("kubernetes")
@Tag("last_tier")
@ExtendWith(OneNode.Given.class)
class OutgrownVolumeTest {
  private static final String NAMESPACE = "outgrown";
  private static final int VOLUME_MIB = 256;
  private static final int COLLECTIONS = 16;
  private static final int BATCH = 64;
  private static final int TEXT_BYTES = 32 << 10;

  /** Scales what the defaults expect of a volume to this one, and minutes of history to seconds. */
  private static final String SCALED =
      List.of(
              "DISK_RESERVE_BYTES, value: '16777216'",
              "JOURNAL_SEGMENT_BYTES, value: '8388608'",
              "DEDUP_WINDOW_S, value: '5'",
              "CHECKPOINT_INTERVAL_MS, value: '2000'",
              "RETENTION_INTERVAL_MS, value: '2000'")
          .stream()
          .map("{name: VECRAFT_%s}, "::formatted)
          .collect(Collectors.joining());

  /** The volume counts towards the memory of its Pod, whose heap stays that of the example. */
  private static final String WITH_VOLUME =
      "resources: {limits: {memory: %dMi}}, pods: {env: [{name: JDK_JAVA_OPTIONS, value: -Xmx422m}]}"
          .formatted(768 + VOLUME_MIB);

  private final Random random = new Random(1);
  private DeclaredDatabase database;

  @Test
  void theSameManifestBringsItBack(OneNode node) throws Throwable {
    node.installOperator();
    ObjectStorePod.start(node);
    database = new DeclaredDatabase(node, NAMESPACE);
    database.explaining(() -> outgrowAndLose(node));
  }

  private void outgrowAndLose(OneNode node) throws Exception {
    String host = node.client().nodes().list().getItems().getFirst().getMetadata().getName();
    LimitedVolume disk =
        LimitedVolume.make(
            node::exec, node.client(), NAMESPACE, host, "main-journal-0", VOLUME_MIB);
    var delivery = new DirectDelivery(node, NAMESPACE);
    delivery.commit(
        edit(
            database.manifests(),
            "env: [",
            "env: [" + SCALED,
            "resources: {limits: {memory: 768Mi}}}\n  storage",
            WITH_VOLUME + "}\n  storage",
            "gateway: {",
            "gateway: {service: {type: NodePort, nodePort: %d}, ".formatted(ThreeNodes.NODE_PORT)));
    delivery.awaitHealthy();
    database.write(0);
    var gateway =
        GatewayClient.http(node.endpoint(), database.get(Secret.class, "main-bootstrap-key"));
    for (int number = 1; number <= COLLECTIONS; number++) {
      fill(gateway, "/v1/collections/c" + number);
      if (number > 1) {
        database.call("DELETE", "/v1/collections/c" + (number - 1), "");
      }
    }
    database.call("POST", "/v1/snapshots", "{\"name\":\"before-loss\"}");
    List<String> checksums = checksums();

    database.lose();
    disk.remove(node.client());
    disk =
        LimitedVolume.make(
            node::exec, node.client(), NAMESPACE, host, "main-journal-0", VOLUME_MIB);
    var since = Stopwatch.createStarted();
    delivery.awaitHealthy();
    System.out.printf("Healthy after %d s%n", since.elapsed().toSeconds());
    OneNode.await("the checksums are equal", () -> checksums().equals(checksums));
    assertThat(
            database
                .call("GET", "/v1/cluster", "")
                .at("/journal_nodes/0/disk_limit_bytes")
                .asLong())
        .isLessThan(VOLUME_MIB << 20);
    database.write(100);
    database.await(VecraftCluster.class, "main", "Restored", "Restored");
    database.lose();
    disk.remove(node.client());
  }

  private void fill(GatewayClient gateway, String collection) throws Exception {
    database.call("PUT", collection, "{\"dimension\":1}");

    for (int first = 0;
        (long) first * TEXT_BYTES * COLLECTIONS < (3L * VOLUME_MIB << 20);
        first += BATCH) {
      String body =
          IntStream.range(first, first + BATCH)
              .mapToObj(id ->
                  "{\"id\":\"%d\",\"vector\":[1],\"metadata\":{\"t\":\"%s\"}}"
                      .formatted(id, text()))
              .collect(Collectors.joining(",", "{\"vectors\":[", "]}"));
      Callable<Boolean> written = () -> gateway.post(collection + "/vectors", body).status() == 200;
      if (!written.call()) {
        OneNode.await("the journal has room", written);
      }
    }
  }

  private String text() {
    byte[] bytes = new byte[TEXT_BYTES * 3 / 4];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private List<String> checksums() throws Exception {
    var all = new ArrayList<String>();
    for (String collection :
        List.of(DeclaredDatabase.DOCUMENTS, "/v1/collections/c" + COLLECTIONS)) {
      all.addAll(database.call("GET", collection + "/checksums", "").findValuesAsText("checksum"));
    }
    assertThat(all).hasSize(2);
    return all;
  }
}
