package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vecraft.common.Deadline;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.read.SearchHits;
import io.vecraft.storage.read.ShardReader;
import io.vecraft.storage.read.TestSearch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter accepts some of the clusters of the data; queries lie in one of either kind. */
class CorrelatedFilterTest {
  private static final int DIMENSION = 64;
  private static final int CLUSTERS = 60;
  private static final int PER_CLUSTER = 200;

  private final Random random = new Random(1);
  private final List<float[]> centres =
      IntStream.range(0, CLUSTERS).mapToObj(i -> near(new float[DIMENSION], 1)).toList();

  @TempDir private Path directory;

  @Test
  void aQueryAmongRefusedRecordsFindsTheNearestMatches() {
    var failures = new ArrayList<Throwable>();
    try (var journal = new TestJournal(directory.resolve("journal"));
        var node =
            StorageNode.open(
                StorageConfig.of("n", directory.resolve("n"), journal.partitions, failures::add),
                journal.api(),
                journal.clock)) {
      CollectionState c = fill(journal, "compact");
      long now = journal.barrier();
      ShardReader reader = journal.readers(node, c, now).getFirst();
      await().atMost(Duration.ofMinutes(5)).until(() -> reader.stats().vectorsNotIndexed() == 0);

      long right = 0;
      for (int refused = CLUSTERS / 2; refused < CLUSTERS; refused++) {
        float[] query = near(centres.get(refused), 0.3);
        List<String> exact = ids(search(reader, query, 0, true, now));
        right += ids(search(reader, query, 0, false, now)).stream().filter(exact::contains).count();
      }
      assertThat(right / (10.0 * CLUSTERS / 2)).isGreaterThanOrEqualTo(0.95);
      assertThat(search(reader, near(centres.getFirst(), 0.3), 0, false, now).strategy())
          .isEqualTo("graph_filtered");
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void aWalkThatGivesUpIsFollowedByAScanAlsoWhileVectorsWaitForTheGraph() {
    // A walk from a refused cluster meets all other refused ones first.
    centres.subList(0, CLUSTERS / 2).forEach(centre -> centre[0] += 100);
    var failures = new ArrayList<Throwable>();
    try (var journal = new TestJournal(directory.resolve("journal"))) {
      CollectionState c = fill(journal, "compact");
      var config = StorageConfig.of("n", directory.resolve("n"), journal.partitions, failures::add);
      // Not begun, so that only the test links vectors.
      try (var node = StorageNode.prepare(config, journal.api(), journal.clock)) {
        long now = journal.barrier();
        ShardReader reader = journal.readers(node, c, now).getFirst();
        var vectors = Inside.state(node.replicas().getFirst()).vectors();
        while (vectors.unlinked() > CLUSTERS * PER_CLUSTER / 10) {
          vectors.linkNext();
        }
        float[] query = near(centres.getLast(), 0.3);
        assertThat(ids(search(reader, query, 64, false, now)))
            .isEqualTo(ids(search(reader, query, 0, true, now)));
        assertThat(vectors.unlinked()).isPositive();
      }
    }
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"compact", "fast"})
  void aWalkAmongRefusedRecordsEndsEarlyIfAScanWillFollow(String layout) {
    int accepted = CLUSTERS / 4;
    var failures = new ArrayList<Throwable>();
    try (var journal = new TestJournal(directory.resolve("journal"));
        var node =
            StorageNode.open(
                StorageConfig.of("n", directory.resolve("n"), journal.partitions, failures::add),
                journal.api(),
                journal.clock)) {
      CollectionState c = fill(journal, layout);
      long now = journal.barrier();
      ShardReader reader = journal.readers(node, c, now).getFirst();
      await().atMost(Duration.ofMinutes(5)).until(() -> reader.stats().vectorsNotIndexed() == 0);

      long scanned = 0;
      long compared = 0;
      for (int cluster = 0; cluster < CLUSTERS; cluster++) {
        float[] query = near(centres.get(cluster), 0.3);
        SearchHits found = search(reader, query, accepted, 0, false, now);
        if (cluster < accepted) {
          assertThat(found.strategy()).isEqualTo("graph_filtered");
        } else {
          SearchHits exact = search(reader, query, accepted, 0, true, now);
          assertThat(ids(found)).isEqualTo(ids(exact));
          scanned += exact.visited();
          compared += found.visited();
        }
      }
      assertThat(compared / (double) scanned).isLessThan(1.1);
    }
    assertThat(failures).isEmpty();
  }

  private CollectionState fill(TestJournal journal, String layout) {
    CollectionState c =
        journal.create(
            CollectionDefinition.newBuilder()
                .setName("docs")
                .setDimension(DIMENSION)
                .setMetric("l2")
                .setShards(1)
                .setLayout(layout)
                .putSchema("cluster", "integer")
                .build());
    for (int i = 0; i < PER_CLUSTER; i++) {
      var batch = new ArrayList<Operation>();
      for (int cluster = 0; cluster < CLUSTERS; cluster++) {
        String metadata = "{\"cluster\":" + cluster + "}";
        float[] vector = near(centres.get(cluster), 0.3);
        batch.add(journal.upsert(c, cluster + "-" + i, metadata, TestJournal.always(), vector));
      }
      journal.append(c.getPlacements(0).getPartition(), batch);
    }
    return c;
  }

  private float[] near(float[] centre, double spread) {
    float[] vector = centre.clone();
    for (int i = 0; i < vector.length; i++) {
      vector[i] += (float) (spread * random.nextGaussian());
    }
    return vector;
  }

  private static SearchHits search(
      ShardReader reader, float[] query, int ef, boolean exact, long stamp) {
    return search(reader, query, CLUSTERS / 2, ef, exact, stamp);
  }

  private static SearchHits search(
      ShardReader reader, float[] query, int clusters, int ef, boolean exact, long stamp) {
    var filter = Optional.of(FilterParser.fromSql("cluster < " + clusters));
    return TestSearch.near(query)
        .ef(ef)
        .exact(exact)
        .filter(filter)
        .build()
        .on(reader, stamp, Deadline.afterMillis(60_000));
  }

  private static List<String> ids(SearchHits found) {
    return found.hits().stream().map(hit -> hit.record().id()).toList();
  }
}
