package io.vecraft.program.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.CloseStack;
import io.vecraft.journal.log.server.JournalSpace;
import io.vecraft.program.assembly.ArchiveSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which data directories bound their journal, and at which size. */
class JournalBoundTest {
  private static final long GIB = 1L << 30;

  @TempDir private Path directory;

  private StandaloneConfig.Builder config(boolean archived) {
    var archive =
        new ArchiveSettings(
            directory.resolve("archive").toString(), Duration.ofSeconds(1), Optional.empty());
    return StandaloneConfig.builder(directory.resolve("data"))
        .dataPartitions(1)
        .archive(Optional.of(archive).filter(_ -> archived));
  }

  private void open(boolean archived) {
    try (var opened = new CloseStack()) {
      LiveJournal.open(config(archived).build(), opened);
    }
  }

  /** What stays of a journal of 8 GiB. */
  private static long kept(StandaloneConfig.Builder config, long limit) {
    var space = new JournalSpace(8 * GIB, 0, 1_000 * GIB, 0, limit);
    return new JournalBound(config.build())
        .keepBytes(space)
        .map(keep -> keep.applyAsLong(8 * GIB))
        .orElse(8 * GIB);
  }

  @Test
  void aNewDirectoryIsBoundedWhileItHasAnArchive() {
    open(true);
    assertThat(kept(config(true), 100 * GIB)).isEqualTo(GIB);
    assertThat(kept(config(false), 100 * GIB)).isEqualTo(8 * GIB);
    assertThat(kept(config(true).journalKeepBytes(0), 10 * GIB)).isEqualTo(8 * GIB);
  }

  @Test
  void anExistingDirectoryKeepsEverythingUnlessAsked() {
    open(false);
    open(true);
    assertThat(kept(config(true), 10 * GIB)).isEqualTo(8 * GIB);
    assertThat(kept(config(true).journalKeepBytes(StandaloneConfig.KEEP_AUTO), 10 * GIB))
        .isEqualTo(GIB);
  }

  @Test
  void dataThatWasLoadedOnceKeepsItsSecondCopyWhileThereIsRoom() throws IOException {
    open(true);
    Path shard = Files.createDirectories(directory.resolve("data/nodes/node-1/shard"));
    try (var sparse = new RandomAccessFile(shard.resolve("vectors").toFile(), "rw")) {
      sparse.setLength(5 * GIB);
      assertThat(kept(config(true), 100 * GIB)).isEqualTo(8 * GIB);
      assertThat(kept(config(true), 10 * GIB)).isEqualTo(6 * GIB);
      sparse.setLength(2 * GIB);
      assertThat(kept(config(true), 100 * GIB)).isEqualTo(4 * GIB);
    }
  }
}
