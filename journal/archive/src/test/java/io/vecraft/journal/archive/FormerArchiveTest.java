package io.vecraft.journal.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.archive.store.DirectoryStore;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.shard.read.ShardReads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archives that version 0.1.0 wrote are read and cleaned. */
class FormerArchiveTest {
  private static final long THIRD_WRITTEN = 942_708_598_353_428_484L;

  /** Checksums of all records, by moment. */
  private static final Map<Long, Long> CONDENSED =
      Map.of(
          524_345_779_771_932_770L, 3_789_992_278_225_881_839L,
          524_343_892_335_132_672L, 7_723_233_469_745_917_929L);

  private static final long SNAPSHOT = 524_345_779_771_932_675L;
  private static final int CHANGES = 879;

  @TempDir private Path directory;

  /** Three records were written, the first once more, and the second was deleted. */
  @Test
  void oneWithoutBases() throws IOException {
    unpack("/archive-format-1.zip");
    assertThat(ids(THIRD_WRITTEN)).containsExactly("r1", "r2", "r3");
    assertThat(ids(newest())).containsExactly("r1", "r3");
    assertThat(ArchiveCheck.run(RecoverablePoint.find(cluster()), read -> {})).isEmpty();

    clean();
    assertThat(ids(THIRD_WRITTEN)).containsExactly("r1", "r2", "r3");
    assertThat(ids(newest())).containsExactly("r1", "r3");
  }

  /** Random writes of some days, and a snapshot. */
  @Test
  void oneWithEveryKindOfObject() throws IOException {
    unpack("/archive-format-1-condensed.zip");
    for (int run = 0; run < 2; run++) {
      assertThat(ArchiveCheck.run(RecoverablePoint.find(cluster()), read -> {})).isEmpty();
      CONDENSED.forEach((moment, sum) -> assertThat(checksum(moment)).isEqualTo(sum));
      assertThat(cluster().snapshot("kept").orElseThrow().stamp()).isEqualTo(SNAPSHOT);
      assertThat(cluster().bases()).hasSize(1);
      assertThat(
              Changes.find(
                  RecoverablePoint.find(cluster()), ArchiveRetentionTest.ALL_CHANGES, read -> {}))
          .filteredOn(change -> !change.id().isEmpty())
          .hasSize(CHANGES);
      clean();
    }
  }

  private long checksum(long moment) {
    try (Replay replay = Replay.of(ArchivedJournal.at(RecoverablePoint.find(cluster()), moment))) {
      return replay.shards().values().stream()
          .mapToLong(s -> new ShardReads(s).checksum(moment))
          .sum();
    }
  }

  private void clean() {
    try (var retention =
        new ArchiveRetention(
            this::cluster,
            new ArchiveRetention.Rules(Duration.ofDays(7), Duration.ofMinutes(30)),
            () -> true,
            Instant::now)) {
      retention.run();
    }
  }

  private void unpack(String archive) throws IOException {
    try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream(archive));
        var zip = new ZipInputStream(file)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path target = directory.resolve(entry.getName());
        Files.createDirectories(target.resolveSibling(""));
        Files.copy(zip, target);
      }
    }
  }

  private ClusterArchive cluster() {
    return Archive.open(new DirectoryStore(directory), "test").clusters().getFirst();
  }

  private long newest() {
    return RecoverablePoint.find(cluster()).mark().stamp();
  }

  private List<String> ids(long moment) {
    try (Replay replay = Replay.of(ArchivedJournal.at(RecoverablePoint.find(cluster()), moment))) {
      return replay.shards().values().stream()
          .flatMap(shard ->
              new ShardReads(shard).get(List.of("r1", "r2", "r3"), moment, Include.ALL).stream())
          .map(RecordView::id)
          .toList();
    }
  }
}
