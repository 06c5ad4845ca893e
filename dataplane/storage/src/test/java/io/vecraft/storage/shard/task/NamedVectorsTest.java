package io.vecraft.storage.shard.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.FilterParser;
import io.vecraft.index.vector.Metric;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Patch;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.ScoreTask;
import io.vecraft.proto.storage.VectorQuery;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.SearchSpec;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.TestSearch;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardState;
import io.vecraft.storage.shard.state.ShardVectors;
import io.vecraft.storage.shard.state.StateProbe;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamedVectorsTest {
  private static final ShardShape SHAPE =
      ShardShape.of(
          CollectionDefinition.newBuilder()
              .setDimension(2)
              .setMetric("l2")
              .setHnswM(8)
              .setHnswEfConstruction(32)
              .putVectors("image", as("", 2).setMetric("l2").build())
              .putVectors("terms", as("sparse", 0).build())
              .putVectors("tokens", as("multi", 2).setMetric("cosine").build())
              .build());

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private final Deadline deadline = Deadline.afterMillis(600_000);
  private ShardState shard = ShardState.create(new ShardId(1, 0), SHAPE);

  @AfterEach
  void close() {
    shard.close();
  }

  private static VectorDefinition.Builder as(String kind, int dimension) {
    return VectorDefinition.newBuilder().setKind(kind).setDimension(dimension);
  }

  private static NamedVector image(float... numbers) {
    return NamedVector.newBuilder().setName("image").setDense(Floats.bytes(numbers)).build();
  }

  private static NamedVector terms(float value, int... indices) {
    var sparse = SparseVector.newBuilder();
    Arrays.stream(indices).forEach(index -> sparse.addIndices(index).addValues(value));
    return NamedVector.newBuilder().setName("terms").setSparse(sparse).build();
  }

  private static NamedVector tokens(float[]... rows) {
    var vector = NamedVector.newBuilder().setName("tokens");
    Arrays.stream(rows).forEach(row -> vector.addMulti(Floats.bytes(row)));
    return vector.build();
  }

  private static Upsert.Builder record(String id, NamedVector... vectors) {
    return Upsert.newBuilder()
        .setId(id)
        .setMetadata(ByteString.copyFromUtf8("{\"n\":1}"))
        .addAllNamedVectors(List.of(vectors));
  }

  private void write(Upsert.Builder upsert) {
    apply(Operation.newBuilder().setUpsert(upsert));
  }

  private void apply(Operation.Builder operation) {
    var record = Record.newBuilder().setStamp(shard.appliedStamp() + 1).addOperations(operation);
    shard.apply(record.build(), List.of(0), new int[0]);
  }

  private VectorTasks tasks() {
    return new VectorTasks(shard, shard.appliedStamp(), deadline);
  }

  private static NearestTask.Builder nearest(NamedVector vector, int limit) {
    return NearestTask.newBuilder()
        .setQuery(VectorQuery.newBuilder().setVector(vector))
        .setLimit(limit);
  }

  private RankedIds score(NamedVector vector, String... ids) {
    var query = VectorQuery.newBuilder().setVector(vector);
    return tasks().score(ScoreTask.newBuilder().setQuery(query).addAllIds(List.of(ids)).build());
  }

  @Test
  void theGraphAnswersWhereFewRecordsHaveTheVector() {
    for (int i = 0; i < 9_000; i++) {
      NamedVector vector = image(random.nextFloat(), random.nextFloat());
      write(i % 3 == 0 ? record("r" + i, vector).setVector(vector.getDense()) : record("r" + i));
    }
    for (ShardVectors graph : shard.graphs()) {
      while (graph.linkNext()) {
        // Each call links a vector.
      }
    }
    var filter = FilterParser.fromSql("n = 1");
    NearestTask.Builder plain = nearest(image(0.5f, 0.5f), 5);
    for (var task : List.of(plain, plain.clone().setFilter(WireFilters.toWire(filter)))) {
      RankedIds found = tasks().nearest(task.build());
      RankedIds exact = tasks().nearest(task.setExact(true).build());
      assertThat(found.getExact()).isFalse();
      assertThat(found.getVisited()).isLessThan(1_000);
      assertThat(exact.getVisited()).isEqualTo(3_000);
      assertThat(found.getIdsList()).hasSize(5).isEqualTo(exact.getIdsList());
      assertThat(found.getDistancesList()).hasSize(5).isSorted();
    }
    SearchSpec search = TestSearch.near(0.5f, 0.5f).k(5).filter(Optional.of(filter)).build();
    assertThat(tasks().nearest(search.task()).getStrategy()).isEqualTo("graph_filtered");
  }

  @Test
  void moreEqualVectorsThanASearchReturnsAreCutById() {
    int records = VectorIndex.K_MAX + 50;
    for (int i = records - 1; i >= 0; i--) {
      write(record("r%05d".formatted(i), image(1, 1)));
    }
    assertThat(tasks().nearest(nearest(image(0, 0), 2).build()).getIdsList())
        .containsExactly("r00000", "r00001");
    assertThat(tasks().nearest(nearest(image(0, 0), records - 1).build()).getIdsList())
        .hasSize(records - 1)
        .isSorted();
  }

  @Test
  void maxSimSumsTheBestCosineOfEachRowOfTheQuery() {
    write(record("a", tokens(new float[] {3, 4}, new float[] {-5, 0})));
    write(record("b", tokens(new float[] {-1, 0})));
    write(record("c"));
    NamedVector query = tokens(new float[] {2, 0}, new float[] {0, 7});
    RankedIds ranked = score(query, "c", "b", "a", "a", "missing");
    assertThat(ranked.getIdsList()).containsExactly("a", "b");
    assertThat(ranked.getScores(0)).isCloseTo(0.6f + 0.8f, within(1e-6f));
    assertThat(ranked.getScores(1)).isCloseTo(-1f, within(1e-6f));
    assertThatThrownBy(() -> tasks().nearest(nearest(query, 1).build()))
        .hasMessageContaining("rescore");
  }

  @Test
  void aQueryEndsAtItsDeadline() {
    write(record("a", tokens(new float[] {3, 4})));
    var late = new VectorTasks(shard, 1, Deadline.afterMillis(0));
    var query = VectorQuery.newBuilder().setVector(tokens(new float[] {1, 0}));
    assertThatThrownBy(() -> late.score(ScoreTask.newBuilder().setQuery(query).addIds("a").build()))
        .isInstanceOfSatisfying(
            VecraftException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
  }

  @Test
  void aValueThatDoesNotFitItsDefinitionCountsAsNone() {
    NamedVector unknown = image(1, 2).toBuilder().setName("unknown").build();
    write(record("a", image(1), terms(1, 2, 1), tokens(new float[] {Float.NaN, 0}), unknown));
    assertThat(new ShardReads(shard).get(List.of("a"), 1, Include.ALL).getFirst().vectors())
        .isEmpty();
  }

  @Test
  void theChecksumNoticesEveryVector() {
    List<Long> checksums =
        List.of(
                record("a"),
                record("a").setVector(image(1, 2).getDense()),
                record("a", image(1, 2)),
                record("a", image(1, 3)),
                record("a", terms(1)),
                record("a", terms(1, 5)),
                record("a", terms(1, 6)),
                record("a", terms(2, 6)),
                record("a", tokens(new float[] {1, 2})),
                record("a", tokens(new float[] {1, 2}, new float[] {1, 2})))
            .stream()
            .map(upsert -> {
              shard.close();
              shard = ShardState.create(new ShardId(1, 0), SHAPE);
              write(upsert);
              return new ShardReads(shard).checksum(1);
            })
            .toList();
    assertThat(checksums).doesNotHaveDuplicates();
  }

  /** Replicas of different releases compare checksums, and take each other's checkpoints. */
  @Test
  void aShardWithoutNamedValuesIsHashedAndStoredAsInEarlierReleases(@TempDir Path directory)
      throws IOException {
    write(record("a").setVector(image(1, 2).getDense()));
    byte[] metadata = "{\"n\":1}".getBytes(StandardCharsets.UTF_8);
    var hasher = Hashing.murmur3_128().newHasher().putInt(1).putByte((byte) 'a').putLong(1);
    hasher.putInt(metadata.length).putBytes(metadata).putFloat(1).putFloat(2);
    assertThat(new ShardReads(shard).checksum(1)).isEqualTo(hasher.hash().asLong());
    assertThat(shard.cut().write(directory, 1).parts())
        .allMatch(part -> part.vector().isEmpty())
        .extracting(Part::kind)
        .containsExactly("rows", "ends", "payload", "ids", "newest", "vectors");

    write(record("b", image(1, 2), terms(1, 5), tokens(new float[] {1, 2})));
    ShardContents contents = shard.cut().write(directory, 2);
    assertThat(contents.parts()).hasSize(6 + 3 + 4 + 2).noneMatch(Part::optional);
    assertThat(contents.all()).extracting(file -> file.name()).doesNotHaveDuplicates();
  }

  /** The formula of docs/operations/sizing.md. */
  @Test
  void memoryIsWithinTheFormula() {
    int records = 3_000;
    int entries = 100;
    float[][] rows = new float[10][];
    Arrays.setAll(rows, i -> new float[] {1, i});
    for (int i = 0; i < records; i++) {
      // No index repeats, which makes the postings largest.
      int[] indices = IntStream.range(i * entries, (i + 1) * entries).toArray();
      write(record("r" + i, terms(1, indices), tokens(rows)));
    }
    for (int i = 0; i < records; i++) {
      apply(Operation.newBuilder().setPatch(Patch.newBuilder().setId("r" + i)));
    }
    long versions = 2L * records;
    long sparse =
        12 * versions + records * (4 + 8L * entries) + 16L * entries * (versions + records);
    long multi = 12 * versions + records * (4 + 4L * 2 * rows.length);
    assertThat(shard.named().bytes()).isBetween((sparse + multi) * 3 / 4, sparse + multi);
    assertThat(StateProbe.bytesOfNamedVectors(shard))
        .isLessThanOrEqualTo(sparse + multi + (6 << 24));
    assertThat(shard.bytesWithoutVectors()).isGreaterThan(shard.named().bytes());
    assertThat(ShardCompaction.bytesOfCopy(shard, new Horizon(0, 0)))
        .isGreaterThan(shard.named().bytes());
  }

  @Test
  void kindsAndMetricsKeepTheOrdinalsThatCheckpointsStore() {
    assertThat(VectorKind.values())
        .startsWith(VectorKind.DENSE, VectorKind.SPARSE, VectorKind.MULTI);
    assertThat(Metric.values()).startsWith(Metric.COSINE, Metric.DOT, Metric.L2);
  }
}
