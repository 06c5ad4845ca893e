package io.vecraft.storage.node.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.storage.node.job.UploadRule.Archived;
import io.vecraft.storage.node.job.UploadRule.Figures;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class UploadRuleTest {
  @Test
  void aShardIsFarBehindWhenARestoreWouldReadAGibibyteForIt() {
    var cut =
        PartitionStatus.newBuilder()
            .setPartition(2)
            .setFirstOffset(2_001)
            .setLastOffset(2_100)
            .setBytes(100 << 20)
            .build();
    var other = cut.toBuilder().setPartition(3).build();
    assertThat(UploadRule.isFarBehind(Map.of(2, 1_078L), List.of(cut, other))).isFalse();
    assertThat(UploadRule.isFarBehind(Map.of(2, 1_077L), List.of(cut, other))).isTrue();
    assertThat(UploadRule.isFarBehind(Map.of(2, 1_500L, 3, 1_500L), List.of(cut, other))).isTrue();
  }

  private static final long NOW = Stamp.of(1_000_000, 0, 0);
  private static final long TOMORROW = Stamp.of(1_000_000 + 86_400_000, 0, 0);

  /** A linked shard whose records take a byte each. */
  private static Figures shard(long records) {
    return new Figures(NOW, records, records, records, 0, records);
  }

  @Test
  void anImportUploadsLessThanFiveTimesItsSizeHoweverItPauses() {
    for (int seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      int pauses = seed % 10;
      var last = new Archived(shard(10_000), 10_000);
      for (long records = 10_000; records < 1_000_000; records += random.nextInt(5_000)) {
        if (UploadRule.isDue(last, shard(records), NOW, random.nextInt(9) < pauses)) {
          last = new Archived(shard(records), last.seriesAt(NOW) + records);
        }
        assertThat(last.seriesBytes()).isLessThan(5 * last.figures().bytes());
        assertThat(4 * (records - last.figures().indexed())).isLessThan(records);
      }
      if (pauses == 0) {
        assertThat(UploadRule.isDue(last, shard(last.figures().rows() * 21 / 20), NOW, true))
            .as("the end of an import without pauses")
            .isTrue();
      }
    }
  }

  @Test
  void aGraphOrACompactionIsDueAtOnceAndASmallChangeAfterADay() {
    var unlinked = new Archived(new Figures(NOW, 1_000, 1_000, 750, 0, 1_000), 0);
    assertThat(UploadRule.isDue(unlinked, shard(1_000), NOW, false)).isTrue();
    var last = new Archived(shard(1_000), 1_000);
    assertThat(UploadRule.isDue(last, new Figures(NOW, 1_000, 999, 999, 1, 999), NOW, false))
        .isTrue();
    var changed = new Figures(NOW + 1, 1_001, 1_001, 1_001, 0, 1_001);
    assertThat(UploadRule.isDue(last, changed, NOW + 1, true)).isFalse();
    assertThat(UploadRule.isDue(last, changed, TOMORROW, true)).isTrue();
    assertThat(UploadRule.isDue(last, shard(1_000), TOMORROW, true)).isFalse();
  }
}
