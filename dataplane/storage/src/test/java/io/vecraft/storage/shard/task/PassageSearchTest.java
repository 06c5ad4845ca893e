package io.vecraft.storage.shard.task;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.vector.OrdinalFilter;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.EmbeddingColumn;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.VectorQuery;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Shards whose records have very many, shared or often replaced passages. The query is the origin.
 */
class PassageSearchTest {
  private static final CollectionDefinition DEFINITION =
      CollectionDefinition.newBuilder()
          .setDimension(2)
          .setMetric("l2")
          .setHnswEfConstruction(32)
          .setEmbeddingJson("{}")
          .setEmbeddingColumn(
              EmbeddingColumn.newBuilder()
                  .setNumber(1)
                  .setDimension(2)
                  .setMetric("l2")
                  .setPassages(true))
          .build();
  private static final String COLUMN = Embedding.serving(DEFINITION).name();

  private final ShardState state = ShardState.create(new ShardId(1, 0), ShardShape.of(DEFINITION));
  private long stamp;

  @AfterEach
  void close() {
    state.close();
  }

  /** Writes a record with a passage at each of these distances. */
  private void write(String id, IntStream distances) {
    var value = NamedVector.newBuilder().setName(COLUMN);
    distances.forEach(d ->
        value
            .addPassagesBuilder()
            .setVector(
                Floats.bytes(new float[] {d * (float) Math.cos(d), d * (float) Math.sin(d)})));
    var upsert =
        Operation.newBuilder().setUpsert(Upsert.newBuilder().setId(id).addNamedVectors(value));
    state.apply(
        Record.newBuilder().setStamp(++stamp).addOperations(upsert).build(),
        List.of(0),
        new int[0]);
  }

  private void assertNearest(long asOf, String... ids) {
    while (state.unlinkedVectors() > 0) {
      state.mainGraph().linkNext();
    }
    var query =
        VectorQuery.newBuilder()
            .setVector(
                NamedVector.newBuilder().setName(COLUMN).setDense(Floats.bytes(new float[2])));
    for (boolean exact : List.of(false, true)) {
      var task = NearestTask.newBuilder().setQuery(query).setLimit(ids.length).setExact(exact);
      var tasks = new VectorTasks(state, asOf, Deadline.afterMillis(600_000));
      assertThat(tasks.nearest(task.build()).getIdsList()).containsExactly(ids);
      task.setFilter(WireFilters.toWire(new Filter.Ids(List.of(ids))));
      assertThat(tasks.nearest(task.build()).getIdsList()).containsExactly(ids);
    }
  }

  @Test
  void aThousandNearPassagesOfOneRecordHideNoOther() {
    write("book", IntStream.range(0, 1_000));
    for (int i = 0; i < 500; i++) {
      write("r" + i, IntStream.of(9_000 - i, 2_000 + i));
    }
    assertNearest(stamp, "book", "r0", "r1");
  }

  @Test
  void aThousandRecordsThatShareAPassageComeByTheirIds() {
    for (int i = 1_999; i >= 1_000; i--) {
      write("r" + i, IntStream.of(i, 1));
    }
    assertNearest(stamp, "r1000", "r1001", "r1002");
  }

  @Test
  void aRecordThatIsEditedAThousandTimesHasOnlyThePassagesOfEachMoment() {
    write("other", IntStream.of(500));
    write("far", IntStream.of(9_000));
    for (int i = 0; i < 1_000; i++) {
      write("edited", IntStream.of(5_000, i));
    }
    assertNearest(stamp, "other", "edited");
    assertNearest(100, "edited", "other");
  }

  @Test
  void aFewVersionsWithManyPassagesAreWorthACompaction() {
    write("book", IntStream.range(0, 1_000));
    write("book", IntStream.range(0, 1_000));
    assertThat(ShardCompaction.isDue(state, new Horizon(stamp, stamp), 0.3, 1_000)).isFalse();
    write("book", IntStream.range(1_000, 2_000));
    assertThat(ShardCompaction.isDue(state, new Horizon(stamp - 1, 0), 0.3, 1_000)).isFalse();
    var horizon = new Horizon(stamp, stamp);
    assertThat(ShardCompaction.isDue(state, horizon, 0.3, 1_000)).isTrue();
    assertThat(ShardCompaction.bytesOfCopy(state, horizon))
        .isGreaterThan(state.mainGraph().config().residentBytes(1_000));
    try (var compaction = new ShardCompaction(state, horizon, _ -> {})) {
      compaction.copy(() -> false);
      assertThat(compaction.to().mainGraph().size()).isEqualTo(1_000);
      assertThat(new ShardReads(compaction.to()).checksum(stamp))
          .isEqualTo(new ShardReads(state).checksum(stamp));
    }
  }

  @Test
  void aCompactionKeepsTheGraphOfThePassagesThatStay() {
    for (int i = 0; i < 400; i++) {
      write("r" + i, IntStream.of(1 + i, 1_000 + i, 2_000 + i));
    }
    for (int i = 0; i < 400; i += 4) {
      write("r" + i, IntStream.of(2_000 + i, 3_000 + i, 1 + i));
    }
    assertNearest(stamp, "r0", "r1");
    try (var compaction = new ShardCompaction(state, new Horizon(stamp, stamp), _ -> {})) {
      compaction.copy(() -> false);
      ShardVectors graph = compaction.to().mainGraph();
      assertThat(graph.linked()).isEqualTo(1_200).isEqualTo(graph.size());
      VectorIndex index = graph.index().orElseThrow();
      for (int i = 0; i < graph.size(); i++) {
        assertThat(
                index.search(graph.read(i), 1, VectorIndex.EF_AUTO, OrdinalFilter.ALL).ordinals())
            .containsExactly(i);
      }
    }
  }

  @Test
  void anEditStoresOnlyItsNewVectors() {
    write("other", IntStream.of(5));
    write("book", IntStream.of(1, 10, 10, 20));
    write("book", IntStream.of(20, 10, 30, 10));
    assertThat(state.mainGraph().size()).isEqualTo(6);
    assertNearest(2, "book", "other");
    assertNearest(3, "other", "book");
    try (var compaction = new ShardCompaction(state, new Horizon(2, 2), _ -> {})) {
      compaction.copy(() -> false);
      assertThat(compaction.to().mainGraph().size()).isEqualTo(6);
      for (long asOf : List.of(2L, 3L)) {
        assertThat(new ShardReads(compaction.to()).checksum(asOf))
            .isEqualTo(new ShardReads(state).checksum(asOf));
      }
    }
  }

  @Test
  void aFewVersionsWithLongTextsAreWorthACompaction() {
    for (int i = 0; i < 10; i++) {
      var upsert =
          Upsert.newBuilder()
              .setId("book")
              .setMetadata(
                  ByteString.copyFromUtf8(
                      "{\"body\":\"%s\"}".formatted(Integer.toString(i).repeat(1 << 20))));
      state.apply(
          Record.newBuilder()
              .setStamp(++stamp)
              .addOperations(Operation.newBuilder().setUpsert(upsert))
              .build(),
          List.of(0),
          new int[0]);
    }
    assertThat(ShardCompaction.isDue(state, new Horizon(5, 5), 0.3, 1_000)).isFalse();
    assertThat(ShardCompaction.isDue(state, new Horizon(stamp, stamp), 0.3, 1_000)).isTrue();
  }
}
