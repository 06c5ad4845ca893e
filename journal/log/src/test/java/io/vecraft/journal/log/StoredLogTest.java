package io.vecraft.journal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FatalError;
import io.vecraft.journal.log.segment.SegmentSettings;
import io.vecraft.journal.log.segment.SegmentStore;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredLogTest {
  private static final int PARTITION = Partitions.FIRST_DATA;

  private static SegmentStore open(Path directory) {
    var segments =
        new SegmentSettings(
            directory, new UUID(1, 2), 1, PARTITION, 8 << 10, Duration.ofHours(1), false);
    var partition =
        new PartitionSettings(PARTITION, new Partitions(1), Duration.ofMinutes(10), 1000, 1);
    return SegmentStore.open(
            segments, partition, new DiskFiles(), FatalError.HALT, MachineTime.SYSTEM)
        .store();
  }

  @Test
  void aNewPartitionDoesNotRecreateAJournalThatWasMovedAway(@TempDir Path directory) {
    assertThatThrownBy(() -> open(directory.resolve("moved/partition-003")))
        .hasRootCauseInstanceOf(NoSuchFileException.class);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theEndNeverMovesBack(@TempDir Path directory) {
    try (SegmentStore store = open(directory)) {
      var log = new StoredLog("test", store, 1000, new Position(5, 50));
      log.moveTo(new Position(5, 60));
      assertThatThrownBy(() -> log.moveTo(new Position(4, 60))).isInstanceOf(AssertionError.class);
      assertThatThrownBy(() -> log.moveTo(new Position(6, 59))).isInstanceOf(AssertionError.class);
    }
  }
}
