package io.vecraft.journal.log.raft;

import com.google.common.primitives.Ints;
import io.vecraft.common.Deadline;
import io.vecraft.common.Waits;
import io.vecraft.journal.log.Proposal;
import io.vecraft.journal.log.segment.DiskFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/** Reads the files of a consensus log, and gets them purged although nothing is written. */
public final class LogPurge {

  private static final int FILLER_BYTES_MAX = 1 << 20;

  /** Ratis asks how far it may purge only every few entries, and the last ones always stay. */
  private static final int ENTRIES = 8;

  private static final int SCANS_MAX = 5;
  private static final long ENTRY_MS = 10_000;

  private final RaftLog log;
  private final RaftConfig config;

  LogPurge(RaftLog log, RaftConfig config) {
    this.log = log;
    this.config = config;
  }

  public Path directory() {
    return config.directory().resolve(log.group().getUuid().toString());
  }

  /** Shows every batch at least once, refused ones too, and whether it is in the open file. */
  public void scan(BiConsumer<Proposal, Boolean> visitor) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        new ConsensusFiles(new DiskFiles(), directory())
            .scan(log.division().getRaftLog().getFlushIndex(), visitor);
        return;
      } catch (IOException e) {
        if (attempt == SCANS_MAX) {
          throw e;
        }
      }
    }
  }

  /**
   * At the leader: appends entries without records, so that all replicas purge the closed files
   * that no member needs. It may take several calls.
   *
   * @param closesFile whether the open file is filled first
   */
  public void advance(boolean closesFile) {
    int file = RatisSettings.logFileBytes(config);
    int bytes = Ints.min(FILLER_BYTES_MAX, file / 2, config.entryBytes() / 2);
    for (int filled = 0; closesFile && filled < file; filled += bytes) {
      append(bytes);
    }
    for (int i = 0; i < ENTRIES; i++) {
      append(1);
    }
  }

  private void append(int bytes) {
    var _ =
        Waits.await(
            log.propose(new Command.Filler(bytes), log.term()),
            Deadline.afterMillis(ENTRY_MS),
            "the consensus log");
  }
}
