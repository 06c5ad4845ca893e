package io.vecraft.storage.shard.task;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.VectorQuery;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The graphs of named vectors and of passages stay as good as new ones through compactions. */
class AgedShardTest {
  private static final int DIMENSION = 32;
  private static final int TOPICS = 20;
  private static final int K = 10;

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private long stamp;

  private record Item(int topic, NamedVector value) {}

  private static CollectionDefinition definition(boolean passages, String metric) {
    var definition = CollectionDefinition.newBuilder().setDimension(DIMENSION).setMetric(metric);
    if (passages) {
      definition.setEmbeddingJson("{}");
      definition
          .getEmbeddingColumnBuilder()
          .setNumber(1)
          .setDimension(DIMENSION)
          .setMetric(metric)
          .setPassages(true);
    } else {
      definition.putVectors(
          "named", VectorDefinition.newBuilder().setDimension(DIMENSION).setMetric(metric).build());
    }
    return definition.build();
  }

  private ByteString vector(int topic) {
    var centre = new Random(topic * 7919L);
    double length = 1 + random.nextDouble();
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (float) (length * (centre.nextGaussian() + 0.7 * random.nextGaussian()));
    }
    return Floats.bytes(vector);
  }

  private Item item(String name, boolean passages, int topic) {
    var value = NamedVector.newBuilder().setName(name);
    if (passages) {
      IntStream.range(0, 3).forEach(_ -> value.addPassagesBuilder().setVector(vector(topic)));
    } else {
      value.setDense(vector(topic));
    }
    return new Item(topic, value.build());
  }

  private void write(ShardState state, int id, Item item) {
    var upsert = Upsert.newBuilder().setId("r" + id).addNamedVectors(item.value);
    var record = Record.newBuilder().setStamp(++stamp);
    state.apply(
        record.addOperations(Operation.newBuilder().setUpsert(upsert)).build(),
        List.of(0),
        new int[0]);
    while (state.unlinkedVectors() > 0) {
      state.mainGraph().linkNext();
    }
  }

  private ShardState built(CollectionDefinition definition, List<Item> items) {
    ShardState state = ShardState.create(new ShardId(1, 0), ShardShape.of(definition));
    IntStream.range(0, items.size()).forEach(id -> write(state, id, items.get(id)));
    return state;
  }

  private ShardState compacted(ShardState state) {
    try (state;
        var compaction = new ShardCompaction(state, new Horizon(stamp, stamp), _ -> {})) {
      compaction.copy(() -> false);
      assertThat(compaction.to().unlinkedVectors()).as("not inherited").isZero();
      return compaction.finish();
    }
  }

  private static RankedIds nearest(ShardState state, VectorQuery query, boolean exact) {
    while (state.mainGraph().index().orElseThrow().reviewNext()) {
      // The effort is measured first, as on a server.
    }
    return new VectorTasks(state, state.appliedStamp(), Deadline.afterMillis(600_000))
        .nearest(NearestTask.newBuilder().setQuery(query).setLimit(K).setExact(exact).build());
  }

  @ParameterizedTest
  @CsvSource({"false, dot, true", "true, cosine, false"})
  void threeGenerationsStayGood(boolean passages, String metric, boolean byTopics) {
    age(passages, metric, byTopics, 2_100, 3);
  }

  @Tag("last_tier")
  @ParameterizedTest
  @CsvSource({"false, dot, false", "false, cosine, true", "true, cosine, false", "true, dot, true"})
  void fiftyGenerationsStayGood(boolean passages, String metric, boolean byTopics) {
    age(passages, metric, byTopics, 9_000, 50);
  }

  /** Each generation replaces a fifth of the records. */
  private void age(
      boolean passages, String metric, boolean byTopics, int vectors, int generations) {
    CollectionDefinition definition = definition(passages, metric);
    String name = passages ? Embedding.serving(definition).name() : "named";
    List<Item> items = new ArrayList<>();
    while (items.size() < (passages ? vectors / 3 : vectors)) {
      items.add(item(name, passages, random.nextInt(TOPICS)));
    }
    ShardState state = built(definition, items);
    for (int generation = 1; generation <= generations; generation++) {
      for (int id = 0; id < items.size(); id++) {
        int topic = items.get(id).topic;
        if ((byTopics ? (topic + generation * 7) % TOPICS : random.nextInt(TOPICS)) < TOPICS / 5) {
          items.set(id, item(name, passages, topic + (byTopics ? TOPICS : 0)));
          write(state, id, items.get(id));
        }
      }
      state = compacted(state);
    }
    try (ShardState aged = state;
        ShardState fresh = built(definition, items)) {
      int queries = 300;
      long found = 0;
      long compared = 0;
      long ofNew = 0;
      for (int i = 0; i < queries; i++) {
        ByteString vector = vector(items.get(random.nextInt(items.size())).topic);
        VectorQuery query =
            VectorQuery.newBuilder()
                .setVector(NamedVector.newBuilder().setName(name).setDense(vector))
                .build();
        RankedIds hits = nearest(aged, query, false);
        assertThat(hits.getExact()).as("a scan would show nothing of the graph").isFalse();
        found +=
            nearest(aged, query, true).getIdsList().stream()
                .filter(hits.getIdsList()::contains)
                .count();
        compared += hits.getVisited();
        ofNew += nearest(fresh, query, false).getVisited();
      }
      double recall = (double) found / (K * queries);
      System.out.printf(
          "%s, %s: recall %.4f, %.2f times the comparisons of a new graph%n",
          name, metric, recall, (double) compared / ofNew);
      assertThat(recall).isGreaterThanOrEqualTo(0.993);
      assertThat(compared).isLessThanOrEqualTo(ofNew * 12 / 10);
    }
  }
}
