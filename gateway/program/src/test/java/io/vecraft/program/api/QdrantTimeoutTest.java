package io.vecraft.program.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.storage.replay.ReplayGate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes of Qdrant's API whose {@code timeout} passes while the replica stands still. */
@Tag("ci_tier")
class QdrantTimeoutTest {
  private static final String WAITING = "?wait=true&timeout=1";
  private static final AtomicBoolean STOPPED = new AtomicBoolean();

  private static Standalone server;

  @BeforeAll
  static void start(@TempDir Path data) {
    var gate =
        new ReplayGate() {
          @Override
          public boolean mayApply(int partition, Deadline deadline) throws InterruptedException {
            while (STOPPED.get() && !deadline.passed()) {
              Thread.sleep(10);
            }
            return !STOPPED.get();
          }
        };
    server =
        Standalone.start(
            StandaloneConfig.builder(data)
                .port(0)
                .qdrantPorts(List.of(0))
                .gates(_ -> gate)
                .build());
  }

  @AfterEach
  void resume() {
    STOPPED.set(false);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static RawHttp.Response send(String method, String path, String body) {
    return new RawHttp(server.qdrantPorts().getFirst())
        .send(method, "/collections/" + path, body.replace('\'', '"'));
  }

  /** Makes a collection with the points 1 and 2, and stops its replicas. */
  private static void stopped(String name) {
    assertThat(send("PUT", name, "{'vectors':{},'shard_number':2}").status()).isEqualTo(200);
    String points = "{'points':[{'id':1,'vector':{}},{'id':2,'vector':{}}]}";
    assertThat(send("PUT", name + "/points?wait=true", points).text()).contains("completed");
    STOPPED.set(true);
  }

  @Test
  void aWriteThatIsInTheJournalGetsWaitTimeoutAndIsAppliedLater() {
    stopped("late");
    // On a busy machine the second may pass before the journal has the write.
    await()
        .atMost(Duration.ofMinutes(5))
        .untilAsserted(() ->
            assertThat(send("POST", "late/points/delete" + WAITING, "{'points':[1,2]}").text())
                .contains("\"status\":\"wait_timeout\""));
    resume();
    assertThat(send("POST", "late/points/count", "{}").text()).contains("\"count\":0");
  }

  @Test
  void aWriteThatStaysIncompleteIsAnError() {
    stopped("cut");
    String deletes = "{'operations':[{'delete':{'points':[1]}},{'delete':{'points':[2]}}]}";
    String conditional =
        "{'points':[{'id':2,'vector':{}}],'update_filter':{'must':{'has_id':[2]}}}";
    for (RawHttp.Response answer :
        List.of(
            send("POST", "cut/points/batch" + WAITING, deletes),
            send("POST", "cut/points/delete" + WAITING, "{'filter':{}}"),
            send("PUT", "cut/points" + WAITING, conditional))) {
      assertThat(answer.status()).as(answer.text()).isIn(503, 504);
      assertThat(answer.text()).doesNotContain("request id");
    }
    resume();
    assertThat(send("GET", "cut/points/2?consistency=all", "").status()).isEqualTo(200);
  }
}
