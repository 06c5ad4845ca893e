package io.vecraft.journal.log.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JournalSpaceTest {
  private static final long MIB = 1L << 20;

  @Test
  void aFullDiskIsReportedInMebibytesWithTheRemedy() {
    var space = new JournalSpace(700 * MIB, 0, 257 * MIB, 256 * MIB, 1L << 40);
    assertThat(space.problem(MIB)).isEmpty();
    assertThat(space.problem(3 * MIB / 2))
        .hasValue(
            "the journal disk is full: 257.0 MiB are free, writes in progress need 1.5 MiB, and"
                + " 256.0 MiB must stay free (--disk-reserve-bytes); enlarge the disk or free"
                + " space on it");
  }

  @Test
  void aJournalAboveItsLimitNamesTheOption() {
    assertThat(new JournalSpace(64 * MIB, 0, 1L << 40, 0, 64 * MIB).problem(0)).isEmpty();
    assertThat(new JournalSpace(65 * MIB, 0, 1L << 40, 0, 64 * MIB).problem(0))
        .hasValue(
            "the journal is full: it holds 65.0 MiB, the limit is 64.0 MiB; raise"
                + " --journal-bytes-max, or enlarge a disk that it shares with storage");
  }
}
