package io.vecraft.e2e.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.vecraft.client.VecraftClient;
import io.vecraft.e2e.http.Rest;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.server.ClusterIdentity;
import io.vecraft.journal.log.server.FileClockBound;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.AppendBatchRequest;
import io.vecraft.proto.journal.AppendResult;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Upsert;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole server with many tenants, and one that got the same requests for a single tenant. */
@Tag("last_tier")
class ManyTenantsTest {
  private static final int TENANTS = 100_000;
  private static final int REPEATS = 200;
  private static final String DOCS = "/v1/collections/docs";
  private static final List<String> OPTIONS = List.of("--warm-up-s", "0");
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @TempDir private Path directory;

  private record Bytes(long disk, long heap) {}

  @Test
  void theyTakeAsMuchDiskAndHeap() throws IOException {
    Bytes one = measure(1);
    Bytes many = measure(TENANTS);

    assertThat(many.disk()).isCloseTo(one.disk(), withinPercentage(2));
    assertThat(many.heap()).isLessThan(one.heap() + 32L * TENANTS);
  }

  private static String tenant(int number) {
    return String.format(Locale.ROOT, "t%06d", number);
  }

  private Bytes measure(int tenants) throws IOException {
    Path data = directory.resolve("of-" + tenants);
    fill(data, tenants);
    long disk;
    try (var files = Files.walk(data)) {
      disk = files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
    try (KilledServer server = KilledServer.launch(data, OPTIONS);
        VecraftClient client = VecraftClient.connect(server.awaitReady(data).toString())) {
      long each = 2L * TENANTS / tenants;
      IntConsumer count =
          i -> assertThat(client.tenant(tenant(i % tenants)).count("docs")).isEqualTo(each);
      count.accept(0);
      long restart = processorMillis(server);
      long list = millis(server, 1, _ -> assertThat(client.tenants("docs")).hasSize(tenants));
      long counts = millis(server, REPEATS, count);
      var bytes = new Bytes(disk, liveHeap(server));
      int gone = Math.min(tenants, REPEATS);
      long deletes =
          millis(
              server,
              gone,
              i -> assertThat(client.deleteTenant("docs", tenant(i)).deleted()).isEqualTo(each));
      System.out.printf(
          Locale.ROOT,
          "%d tenants: %s; processor ms: restart and first read %d, list %d, %d counts %d, %d deletes %d%n",
          tenants,
          bytes,
          restart,
          list,
          REPEATS,
          counts,
          gone,
          deletes);
      return bytes;
    }
  }

  /** Leaves a stopped server whose only checkpoint has all records, and their graph. */
  private static void fill(Path data, int tenants) throws IOException {
    CollectionState docs;
    try (Standalone server = start(data);
        Rest rest = connect(server)) {
      String definition =
          """
          {"dimension": 4, "tenancy": true, "index": {"m": 4, "ef_construction": 16, "layout": "compact"}}
          """;
      rest.send("PUT", DOCS, "", definition).ok();
      docs =
          await()
              .atMost(PATIENCE)
              .until(
                  () -> server.nodes().getFirst().catalog().collection("docs"), Optional::isPresent)
              .orElseThrow();
    }
    append(data.resolve("journal"), docs, tenants);
    try (Standalone server = start(data);
        Rest rest = connect(server)) {
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> isIndexed(rest.get(DOCS).ok()));
    }
  }

  private static Standalone start(Path data) {
    return Standalone.start(
        StandaloneConfig.builder(data)
            .port(0)
            .warmUp(Duration.ZERO)
            .checkpointInterval(Duration.ofHours(1))
            .build());
  }

  private static Rest connect(Standalone server) {
    return new Rest(URI.create("http://127.0.0.1:" + server.port()));
  }

  /** Journals requests of two records each, which takes a fraction of the time of sending them. */
  private static void append(Path directory, CollectionState docs, int tenants) throws IOException {
    Partitions made = ClusterIdentity.read(directory).orElseThrow().partitions();
    try (FileClockBound bound = FileClockBound.open(directory);
        JournalServer journal =
            JournalServer.open(
                JournalConfig.defaults(directory).withPartitions(made),
                QuorumClock.single(bound, MachineTime.SYSTEM))) {
      var random = new Random(1);
      var batch =
          AppendBatchRequest.newBuilder().setPartition(docs.getPlacements(0).getPartition());
      for (int i = 0; i < TENANTS; i++) {
        String tenant = tenant(i % tenants);
        batch.addAppends(
            Append.newBuilder()
                .setRequestId("request-" + i)
                .setRequestDigest(ByteString.copyFrom(new byte[32]))
                .setTenant(tenant)
                .addOperations(upsert(docs, tenant + "/a" + i, random))
                .addOperations(upsert(docs, tenant + "/b" + i, random)));
        if (batch.getAppendsCount() == 250 || i == TENANTS - 1) {
          assertThat(journal.appendBatch(batch.build()).join().getResultsList())
              .noneMatch(AppendResult::hasFailure);
          batch.clearAppends();
        }
      }
    }
  }

  private static Operation upsert(CollectionState docs, String storedId, Random random) {
    ByteBuffer vector = ByteBuffer.allocate(4 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    while (vector.hasRemaining()) {
      vector.putFloat((float) random.nextGaussian());
    }
    return Operation.newBuilder()
        .setCollectionId(docs.getId())
        .setShardEpoch(docs.getPlacements(0).getEpoch())
        .setSchemaStamp(docs.getSchemaStamp())
        .setUpsert(
            Upsert.newBuilder().setId(storedId).setVector(ByteString.copyFrom(vector.flip())))
        .build();
  }

  private static boolean isIndexed(JsonNode description) {
    return description.path("records").asInt() == 2 * TENANTS
        && description.findValue("not_indexed_vectors").asInt() == 0;
  }

  private static long processorMillis(KilledServer server) {
    return server.handle().info().totalCpuDuration().orElseThrow().toMillis();
  }

  private static long millis(KilledServer server, int times, IntConsumer call) {
    long before = processorMillis(server);
    IntStream.range(0, times).forEach(call);
    return processorMillis(server) - before;
  }

  /** The histogram is taken after a full collection, and ends with the sum of all objects. */
  private static long liveHeap(KilledServer server) throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Process asked =
        new ProcessBuilder(
                jcmd.toString(), Long.toString(server.handle().pid()), "GC.class_histogram")
            .start();
    String histogram =
        new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
  }
}
