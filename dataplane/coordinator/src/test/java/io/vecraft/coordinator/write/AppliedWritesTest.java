package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.coordinator.RealCluster;
import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.ReadOptions;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.TransactionOperation;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.FilterParser;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An eventual read without a session sees an applied write, whichever shards that went to. */
class AppliedWritesTest {
  private static final int ROUNDS = 30;

  @TempDir Path directory;
  private WritesFixture writes;

  @BeforeEach
  void start() {
    writes = new WritesFixture(directory);
    writes.create(definition("docs", 4));
  }

  @AfterEach
  void stop() {
    writes.close();
  }

  private Map<String, String> eventual() {
    return writes.all("docs", ReadOptions.of(ConsistencyLevel.EVENTUAL, RealCluster.soon()));
  }

  private static WriteItem.Upsert[] records(int count, int round) {
    return IntStream.range(0, count)
        .mapToObj(i -> record(round + "-" + i, "{'round':" + round + "}"))
        .toArray(WriteItem.Upsert[]::new);
  }

  @Test
  void batchesOfOneShardOrOfAll() {
    int written = 0;
    for (int round = 0; round < ROUNDS; round++) {
      int count = round % 2 == 0 ? 1 : 20;
      writes.upsert("docs", records(count, round));
      written += count;
      assertThat(eventual()).hasSize(written);
    }
  }

  @Test
  void transactions() {
    for (int round = 0; round < ROUNDS; round++) {
      var operation = new TransactionOperation("docs", records(1, round)[0]);
      writes.cluster.writes.transaction(writes.next(), List.of(operation), Ack.APPLIED);
      assertThat(eventual()).hasSize(round + 1);
    }
  }

  @Test
  void deletesByFilter() {
    for (int round = 0; round < ROUNDS; round++) {
      writes.upsert("docs", records(round % 2 == 0 ? 1 : 20, round));
      writes.cluster.writes.deleteByFilter(
          writes.next(), "docs", FilterParser.fromSql("round = " + round), Ack.APPLIED);
      assertThat(eventual()).isEmpty();
    }
  }
}
