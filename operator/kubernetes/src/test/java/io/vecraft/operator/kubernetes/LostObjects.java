package io.vecraft.operator.kubernetes;

import static io.vecraft.operator.kubernetes.OneNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The bucket loses objects that the journal no longer has, so only a full backup can heal it. */
final class LostObjects {
  /** One of the records that were written to the lost objects. */
  static final String RECORD = "lost-0";

  private static final String COLLECTION = "/v1/collections/documents";
  private static final int RECORDS = 10;

  private final OneNode node;
  private final GatewayClient gateway;

  LostObjects(OneNode node, GatewayClient gateway) {
    this.node = node;
    this.gateway = gateway;
  }

  /** The small example with settings that cut its journal after a few writes. */
  static String withShortJournal(String example) {
    return example
        .replace(
            "  journal:\n",
            role(
                "journal",
                "JOURNAL_SEGMENT_BYTES=1048576",
                "JOURNAL_KEEP_BYTES=1048576",
                "DEDUP_WINDOW_S=1"))
        .replace("  storage:\n", role("storage", "CHECKPOINT_INTERVAL_MS=500", "DEDUP_WINDOW_S=1"))
        .replace("  control:\n", role("control", "RETENTION_INTERVAL_MS=500"))
        .replace("  cluster: small\n", "  cluster: small\n  timeTravelWindowSeconds: 1\n");
  }

  private static String role(String name, String... settings) {
    return List.of(settings).stream()
        .map(
            setting -> "{name: VECRAFT_%s, value: \"%s\"}".formatted((Object[]) setting.split("=")))
        .collect(Collectors.joining(", ", "  " + name + ":\n    pods: {env: [", "]}\n"));
  }

  /** Deletes the objects, and returns when the snapshot that follows is acknowledged. */
  void loseAndHeal(String snapshot) throws Exception {
    int partition = gateway.get(COLLECTION).body().findValue("partition").asInt();
    List<String> kept = objects(partition);
    write("lost");
    long lost = partition(partition).path("last_offset").asLong();
    await(
        "the journal is cut",
        () -> {
          write("filler");
          return partition(partition).path("first_offset").asLong() > lost;
        });
    for (String object : objects(partition)) {
      if (!kept.contains(object)) {
        node.exec("rm", "-r", object);
      }
    }
    String request = "{\"name\":\"%s\"}".formatted(snapshot);
    await(
        "the snapshot is acknowledged",
        () ->
            gateway.send("POST", "/v1/snapshots", request, "X-Request-Id", snapshot).status()
                < 300);
    JsonNode archive = gateway.get("/v1/archive").body();
    assertThat(archive.has("problem")).as("%s", archive).isFalse();
  }

  private List<String> objects(int partition) throws IOException, InterruptedException {
    String list = "ls -d /var/s3/data/backups/small/c/*/*/log/%03d/* 2>/dev/null";
    return node.exec("sh", "-c", list.formatted(partition)).lines().toList();
  }

  private JsonNode partition(int id) throws IOException, InterruptedException {
    return gateway
        .get("/v1/journal")
        .body()
        .path("partitions")
        .valueStream()
        .filter(partition -> partition.path("id").asInt() == id)
        .findFirst()
        .orElseThrow();
  }

  private void write(String prefix) throws IOException, InterruptedException {
    String records =
        IntStream.range(0, RECORDS)
            .mapToObj(n ->
                "{\"id\":\"%s-%d\",\"vector\":[1,0,0],\"metadata\":{\"text\":\"%s\"}}"
                    .formatted(prefix, n, "x".repeat(30_000)))
            .collect(Collectors.joining(",", "{\"vectors\":[", "]}"));
    GatewayClient.Answer answer = gateway.post(COLLECTION + "/vectors", records);
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
  }
}
