package io.vecraft.storage.shard.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.Delete;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.Upsert;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.format.ShardShape;
import io.vecraft.storage.shard.state.ShardState;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The bound that storage nodes report holds for every record, whatever was written to it. */
class VersionsBoundTest {
  private static final int SEEDS = 50;
  private static final int IDS = 4;

  @Test
  void noRecordHasSoManyVersions() {
    long first = Long.getLong("vecraft.seed", 1);
    ShardShape shape = ShardShape.of(CollectionDefinition.newBuilder().setDimension(1).build());
    for (long seed = first; seed < first + SEEDS; seed++) {
      Random random = new Random(seed);
      try (ShardState shard = ShardState.create(new ShardId(1, 0), shape)) {
        int operations = random.nextInt(60);
        for (int stamp = 1; stamp <= operations; stamp++) {
          shard.apply(record(stamp, operation(random)), List.of(0), new int[0]);
        }
        for (long safePoint = 0; safePoint <= operations; safePoint++) {
          int bound = Math.toIntExact(new ShardReads(shard).versionsBound(safePoint));
          for (int id = 0; id < IDS; id++) {
            assertThat(new ShardReads(shard).hasVersions("r" + id, safePoint, bound))
                .as("seed %d, record %d above %d", seed, id, safePoint)
                .isFalse();
          }
        }
      }
    }
  }

  @Test
  void rememberedCountsChangeNoVerdict() {
    Random random = new Random(Long.getLong("vecraft.seed", 1));
    ShardShape shape = ShardShape.of(CollectionDefinition.newBuilder().setDimension(1).build());
    try (ShardState shard = ShardState.create(new ShardId(1, 0), shape)) {
      var reads = new ShardReads(shard);
      var verdicts = new HashSet<Boolean>();
      long safePoint = 0;
      for (int stamp = 1; stamp <= 3_000; stamp++) {
        String id = "r" + random.nextInt(IDS);
        shard.apply(record(stamp, upsert(id)), List.of(0), new int[0]);
        safePoint = Math.max(safePoint, stamp - 100L - random.nextInt(2_000));
        boolean verdict = new ShardReads(shard).hasVersions(id, safePoint, 40);
        assertThat(reads.hasVersions(id, safePoint, 40)).as("at %d", stamp).isEqualTo(verdict);
        verdicts.add(verdict);
      }
      assertThat(verdicts).hasSize(2);
    }
  }

  /** New records alone keep it low, however many there are. */
  @Test
  void newRecordsDoNotRaiseIt() {
    ShardShape shape = ShardShape.of(CollectionDefinition.newBuilder().setDimension(1).build());
    try (ShardState shard = ShardState.create(new ShardId(1, 0), shape)) {
      for (int stamp = 1; stamp <= 1_000; stamp++) {
        shard.apply(record(stamp, upsert("n" + stamp)), List.of(0), new int[0]);
      }
      assertThat(new ShardReads(shard).versionsBound(0)).isEqualTo(3);
      for (int stamp = 1_001; stamp <= 1_010; stamp++) {
        shard.apply(record(stamp, upsert("n1")), List.of(0), new int[0]);
      }
      assertThat(new ShardReads(shard).versionsBound(0)).isEqualTo(13);
      assertThat(new ShardReads(shard).versionsBound(1_005)).isEqualTo(8);
    }
  }

  private static Operation.Builder operation(Random random) {
    String id = "r" + random.nextInt(IDS);
    return random.nextInt(3) == 0
        ? Operation.newBuilder().setDelete(Delete.newBuilder().setId(id))
        : upsert(id);
  }

  private static Operation.Builder upsert(String id) {
    return Operation.newBuilder()
        .setUpsert(
            Upsert.newBuilder()
                .setId(id)
                .setMetadata(ByteString.copyFromUtf8("{}"))
                .setVector(ByteString.copyFrom(new byte[] {0, 0, -128, 63})));
  }

  private static Record record(long stamp, Operation.Builder operation) {
    return Record.newBuilder()
        .setStamp(stamp)
        .setRequestId("w" + stamp)
        .setPrincipal("p")
        .addOperations(operation.setCollectionId(1))
        .build();
  }
}
