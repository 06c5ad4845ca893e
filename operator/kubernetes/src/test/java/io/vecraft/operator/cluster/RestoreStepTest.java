package io.vecraft.operator.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.crd.cluster.ClusterStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RestoreStepTest {
  private static final String ARCHIVE = "image: 'vecraft:1', archive: {url: 's3://bucket/new'}";
  private static final String RESTORE = ARCHIVE + ", restore: {url: 's3://bucket/old'}";

  private final PassesOverACluster main = new PassesOverACluster();
  private final HttpServer node =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private volatile String problems = "\"restore\": \"40% of the journal are copied\"";

  RestoreStepTest() throws IOException {
    node.createContext(
        "/readyz",
        exchange -> {
          byte[] body = ("{\"problems\": {" + problems + "}}").getBytes(UTF_8);
          exchange.sendResponseHeaders(503, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    node.start();
  }

  @AfterEach
  void close() {
    node.stop(0);
    main.close();
  }

  @Test
  void theStatusShowsTheProgressAndWhatStopsIt() throws IOException {
    main.pass(RESTORE);
    ObjectNode pod = main.putPod("/statefulsets/main-journal", "main-journal-0");
    pod.putObject("status").put("phase", "Running").put("podIP", node.getAddress().getHostString());
    pod.at("/spec/containers/0/ports")
        .forEach(port -> ((ObjectNode) port).put("containerPort", node.getAddress().getPort()));
    main.pass(RESTORE);
    main.passMinutes(60);
    ClusterStatus status = main.pass(RESTORE);
    assertThat(status.condition("Restored").orElseThrow().message())
        .isEqualTo("Pod main-journal-0: 40% of the journal are copied");
    assertThat(status.condition("Stalled")).isEmpty();

    problems += ", \"restore_failure\": \"the bucket refuses\"";
    main.pass(RESTORE);
    assertThat(main.pass(RESTORE).condition("Stalled").orElseThrow().message())
        .contains("the bucket refuses");
  }

  private String storage() {
    return main.object("/statefulsets/main-storage").at("/spec/template").toString();
  }

  @Test
  void newStorageNodesGetTheSourceAndKeepIt() {
    main.pass(RESTORE);
    main.pass(RESTORE);
    assertThat(storage()).contains("--restore-from=s3://bucket/old");
  }

  @Test
  void storageNodesThatRunWithoutItAreNotRestarted() {
    main.pass(ARCHIVE);
    String before = storage();
    main.pass(RESTORE);
    assertThat(storage()).isEqualTo(before);
  }

  @Test
  void podsAskAzureForTheirIdentity() {
    main.pass("image: 'vecraft:1', archive: {url: 'az://account/box', serviceAccount: archive}");
    assertThat(storage()).contains("\"azure.workload.identity/use\":\"true\"");
  }
}
