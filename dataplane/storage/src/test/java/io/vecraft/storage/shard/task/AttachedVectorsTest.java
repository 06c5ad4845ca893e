package io.vecraft.storage.shard.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.proto.storage.NearestTask;
import io.vecraft.proto.storage.RankedIds;
import io.vecraft.proto.storage.VectorQuery;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.read.ShardReads;
import io.vecraft.storage.shard.rewrite.Horizon;
import io.vecraft.storage.shard.rewrite.ShardCompaction;
import io.vecraft.storage.shard.state.ShardCut;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An Embed at any place among writes, checkpoints and compactions. */
class AttachedVectorsTest {
  private static final int IDS = 12;
  private static final ShardId ID = new ShardId(1, 0);
  private static final ShardShape SHAPE =
      ShardShape.of(
          CollectionDefinition.newBuilder()
              .putVectors(
                  "v", VectorDefinition.newBuilder().setDimension(1).setMetric("dot").build())
              .build());

  private final Map<String, Long> versions = new HashMap<>();
  private final Map<String, Float> values = new HashMap<>();
  private final NavigableMap<Long, Long> checksums = new TreeMap<>();
  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private ShardState shard = ShardState.create(ID, SHAPE);
  private long now;
  private int attached;

  @TempDir private Path directory;

  @AfterEach
  void close() {
    shard.close();
  }

  @Test
  void aVectorIsAttachedOnceAndChangesNeitherAVersionNorThePast() throws IOException {
    for (int step = 1; step <= 30; step++) {
      write();
      if (random.nextBoolean()) {
        reopen(step);
      } else {
        compact();
      }
      var reads = new ShardReads(shard);
      checksums.forEach(
          (stamp, sum) -> assertThat(reads.checksum(stamp)).as("at %d", stamp).isEqualTo(sum));
      versions.forEach((id, version) ->
          assertThat(reads.history(id, now + 1, now, 1).getFirst().version()).isEqualTo(version));
      assertThat(reads.count(Optional.empty(), now)).isEqualTo(versions.size());
      assertThat(found()).isEqualTo(values);
    }
    assertThat(attached).isGreaterThan(30);
  }

  private Map<String, Float> found() {
    var task =
        NearestTask.newBuilder()
            .setQuery(VectorQuery.newBuilder().setVector(vector(1)))
            .setLimit(IDS);
    RankedIds ranked =
        new VectorTasks(shard, now, Deadline.afterMillis(600_000)).nearest(task.build());
    return IntStream.range(0, ranked.getIdsCount())
        .boxed()
        .collect(Collectors.toMap(ranked::getIds, ranked::getScores));
  }

  private static NamedVector vector(float value) {
    return NamedVector.newBuilder()
        .setName("v")
        .setDense(Floats.bytes(new float[] {value}))
        .build();
  }

  private List<Record> write() {
    var written = new ArrayList<Record>();
    for (int i = 0; i < 10; i++) {
      written.add(
          Record.newBuilder()
              .setStamp(++now)
              .addOperations(operation("r" + random.nextInt(IDS)))
              .build());
      shard.apply(written.getLast(), List.of(0), new int[0]);
      checksums.put(now, new ShardReads(shard).checksum(now));
    }
    return written;
  }

  private Operation.Builder operation(String id) {
    var operation = Operation.newBuilder();
    switch (random.nextInt(8)) {
      case 0 -> {
        operation.getDeleteBuilder().setId(id);
        versions.remove(id);
        values.remove(id);
      }
      case 1 -> {
        operation.getPatchBuilder().setId(id);
        versions.replace(id, now);
      }
      case 2, 3 -> {
        operation.getUpsertBuilder().setId(id);
        versions.put(id, now);
        values.remove(id);
      }
      default -> {
        boolean current = versions.containsKey(id) && random.nextInt(4) > 0;
        operation
            .getEmbedBuilder()
            .setId(id)
            .setIfVersion(versions.getOrDefault(id, now) - (current ? 0 : 1))
            .setValue(vector(now));
        attached += current && values.putIfAbsent(id, (float) now) == null ? 1 : 0;
      }
    }
    return operation;
  }

  private void reopen(int generation) throws IOException {
    try (ShardState old = shard) {
      ShardCut cut = old.cut();
      long stamp = now;
      List<Record> later = write();
      shard = ShardCut.open(ID, SHAPE, directory, cut.write(directory, generation), stamp);
      later.forEach(record -> shard.apply(record, List.of(0), new int[0]));
    }
  }

  private void compact() {
    long horizon = random.nextLong(checksums.firstKey(), now + 1);
    checksums.headMap(horizon).clear();
    try (ShardState old = shard;
        var compaction =
            new ShardCompaction(old, new Horizon(horizon, random.nextLong(horizon + 1)), _ -> {})) {
      compaction.copy(() -> false);
      write();
      shard = compaction.finish();
    }
  }
}
