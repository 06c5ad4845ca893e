package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.client.EraseSpec;
import io.vecraft.client.Erasure;
import io.vecraft.client.Upsert;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An erasure from its question to its end, on an idle server without an archive. */
@Tag("ci_tier")
class EraseCommandsTest {

  private final InputStream input = System.in;
  private final AtomicLong aheadMs = new AtomicLong();

  @TempDir private Path directory;
  private Standalone server;

  private void start(int replicas) {
    server =
        Standalone.start(
            StandaloneConfig.builder(directory)
                .port(0)
                .replicas(replicas)
                .warmUp(Duration.ZERO)
                .time(() -> System.currentTimeMillis() + aheadMs.get())
                .build());
  }

  @AfterEach
  void stop() {
    server.close();
    System.setIn(input);
  }

  private String endpoint() {
    return "http://127.0.0.1:" + server.port();
  }

  private String run(int exitCode, String line) {
    return run(exitCode, line, "");
  }

  private String run(int exitCode, String line, String typed) {
    return run(exitCode, line, new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)));
  }

  private String run(int exitCode, String line, InputStream typed) {
    System.setIn(typed);
    var printed = new StringWriter();
    var out = new PrintWriter(printed, true);
    int exit =
        Vecraft.commandLine()
            .setOut(out)
            .setErr(out)
            .execute((line + " --endpoint=" + endpoint()).split(" "));
    assertThat(exit).as("%s: %s", line, printed).isEqualTo(exitCode);
    return printed.toString();
  }

  @Test
  @Timeout(300)
  void itAsksIsNotUndoneAndEndsOnceNoUnusedReplicaIsLeft() throws IOException {
    start(2);
    run(0, "collection create docs --dimension=2");
    try (VecraftClient client = VecraftClient.builder().endpoint(endpoint()).build()) {
      Stream.of("a", "b", "c")
          .forEach(id -> client.insert("docs", Upsert.of(id, new float[] {1, 2})));
    }
    String deletion =
        RestClient.JSON.readTree(run(0, "delete docs a b --json")).path("request_id").asText();
    server.close();
    start(1);

    assertThat(run(0, "erase docs c --dry-run"))
        .contains("1 record in docs", "There is no archive", "names of tenants");
    assertThat(run(0, "erase docs a --dry-run"))
        .contains("erases the chosen records in docs (none is present)");
    assertThat(run(1, "erase docs c")).contains("Nothing was erased");
    assertThat(run(1, "collection erase docs", "y\n"))
        .contains("whole collection docs", "Nothing was erased");
    assertThat(run(0, "erasure list")).contains("no erasure");
    assertThat(run(0, "erase docs a c --reason=REQ-17", "erase\r\n"))
        .containsOnlyOnce("there is no record a now");
    String id =
        RestClient.JSON.readTree(run(0, "erasure list --json")).at("/erasures/0/id").asText();

    assertThat(run(ExitCodes.CONFLICT, "undo " + deletion)).containsPattern("a +leave +erased");
    run(ExitCodes.NOT_FOUND, "get docs a");
    Path unused = directory.resolve("nodes/node-2");
    assertThat(run(1, "erasure wait " + id)).contains("is blocked", "delete " + unused);
    assertThat(run(1, "erasure verify " + id)).contains("time-travel window");
    MoreFiles.deleteRecursively(unused, RecursiveDeleteOption.ALLOW_INSECURE);

    try (VecraftClient client = VecraftClient.builder().endpoint(endpoint()).build()) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> {
            Erasure erasure = client.erasure(id);
            erasure
                .places()
                .forEach(place ->
                    place
                        .until()
                        .ifPresent(until ->
                            aheadMs.accumulateAndGet(
                                until.toEpochMilli() - System.currentTimeMillis(), Math::max)));
            return erasure.isDone();
          });
      assertThat(client.verifyErasure(id).places()).map(Erasure.Place::state).containsOnly("clean");
      assertThat(run(0, "erasure wait " + id)).contains("is done");
      run(0, "erasure verify " + id);
      assertThatThrownBy(() -> client.tenant("a").erase("docs", EraseSpec.tenant("b")))
          .hasMessageContaining("calls of tenant a");
      assertThat(client.erase("docs", EraseSpec.ids(List.of("b"))).records()).isEqualTo(1);
    }
  }

  @Test
  void aFilterErasesNoRecordThatThePreviewHasNotCounted() {
    start(1);
    run(0, "collection create docs --dimension=2");
    try (VecraftClient client = VecraftClient.builder().endpoint(endpoint()).build()) {
      client.insert("docs", Upsert.of("shown", new float[] {1, 2}).with("n", 1));
      var late =
          new ByteArrayInputStream("erase\n".getBytes(StandardCharsets.UTF_8)) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
              client.insert("docs", Upsert.of("late", new float[] {1, 2}).with("n", 1));
              return super.read(into, offset, length);
            }
          };
      assertThat(run(ExitCodes.CONFLICT, "erase docs --filter n=1", late))
          .contains("1 record in docs", "changed since the preview");
    }
    assertThat(run(0, "erasure list")).contains("no erasure");
    assertThat(run(0, "erase docs --filter n=1", "erase\n")).contains("hides 2 records");
  }
}
