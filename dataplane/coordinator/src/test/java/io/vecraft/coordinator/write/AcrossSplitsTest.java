package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.RealCluster.request;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.json;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.read.ScrollAnswer;
import io.vecraft.coordinator.read.ScrollRequestSpec;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.FilterPatch;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that begin before a split and end after it. */
class AcrossSplitsTest {
  private static final int RECORDS = 120;

  @TempDir Path directory;
  private WritesFixture f;

  @BeforeEach
  void start() {
    f = new WritesFixture(directory);
    f.create(definition("c", 2).putSchema("n", "integer"));
    f.upsert(
        "c",
        IntStream.range(0, RECORDS)
            .mapToObj(i -> record("r" + i, "{'n':1}"))
            .toArray(WriteItem.Upsert[]::new));
  }

  @AfterEach
  void stop() {
    f.close();
  }

  @Test
  void aScrollReturnsEachRecordOnce() {
    var ids = new ArrayList<String>();
    Optional<String> cursor = Optional.empty();
    do {
      ScrollAnswer page =
          f.cluster.query.read(
              new ScrollRequestSpec(
                  "c", Optional.empty(), 7, cursor, Include.NOTHING, RealCluster.strong()));
      page.records().forEach(record -> ids.add(record.id()));
      cursor = page.cursor();
      if (ids.size() == 21) {
        f.upsert("c", record("later", "{}"));
        // The shard that the scroll is in, one of its children, and the one that comes next.
        f.split(0, 3, 1);
      }
    } while (cursor.isPresent());

    assertThat(ids).hasSize(RECORDS).doesNotHaveDuplicates().doesNotContain("later");
    assertThat(f.all("c")).hasSize(RECORDS + 1);
  }

  @Test
  void retriesHaveTheirFirstOutcomes() {
    // So large that each shard needs several parts.
    var patch =
        new FilterPatch(
            FilterParser.fromSql("n = 1"),
            json("{'n':2,'added':'" + "x".repeat(200_000) + "'}"),
            (_, patches) -> List.copyOf(patches));
    List<WriteItem.Upsert> absent =
        IntStream.range(RECORDS - 5, RECORDS + 5)
            .mapToObj(i ->
                new WriteItem.Upsert(
                    "r" + i, new float[] {1, 2}, json("{}"), "", Condition.IF_ABSENT))
            .toList();
    WritePath writes = f.cluster.writes;
    f.split(1);
    FilterAnswer patched = writes.patchByFilter(request("patch"), "c", patch, Ack.JOURNAL);
    WriteAnswer created = writes.upsert(request("create"), "c", absent, Ack.JOURNAL);

    f.split(0, 2);
    long records = f.journalRecords();

    assertThat(patched.changed()).isEqualTo(RECORDS);
    assertThat(writes.patchByFilter(request("patch"), "c", patch, Ack.JOURNAL)).isEqualTo(patched);
    assertThat(writes.upsert(request("create"), "c", absent, Ack.JOURNAL)).isEqualTo(created);
    assertThat(f.journalRecords()).isEqualTo(records);
  }

  @Test
  void aReadThatWasPlannedOnARemovedParentIsRepeated() {
    var attempts = new AtomicInteger();
    var parent = new ShardId(1, 0);

    long count =
        f.cluster.access.acrossSplits(() -> {
          if (attempts.incrementAndGet() > 1) {
            return (long) f.all("c").size();
          }
          f.split(0);
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> f.cluster.access.replicas().of(parent).isEmpty());
          return f.cluster
              .access
              .replicas()
              .awaitAny(parent, 1, Deadline.afterMillis(100))
              .frontier();
        });

    assertThat(List.of((long) attempts.get(), count)).containsExactly(2L, (long) RECORDS);
  }
}
