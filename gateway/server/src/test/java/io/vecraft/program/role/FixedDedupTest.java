package io.vecraft.program.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.net.FreePorts;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.SqliteMetaStore;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.clock.QuorumClock;
import io.vecraft.journal.log.raft.RaftMember;
import io.vecraft.journal.log.server.ClusterIdentity;
import io.vecraft.journal.log.server.FileClockBound;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalServer;
import io.vecraft.journal.log.server.ReplicaConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FixedDedupTest {
  @TempDir Path directory;
  @TempDir Path empty;

  private static JournalConfig changed(Path data) {
    return JournalConfig.defaults(data).withDedup(Duration.ofSeconds(5), 1 << 20);
  }

  @Test
  void nodesWithAndWithoutDataKeepTheSettingsOfTheJournal() throws Exception {
    JournalConfig first = JournalConfig.defaults(directory.resolve("journal"));
    var self = new RaftMember("a", "127.0.0.1", FreePorts.next());
    var replica =
        ReplicaConfig.defaults(
            self, List.of(self), new ClusterIdentity(new UUID(1, 2), 1, first.partitions()));
    try (FileClockBound bound = FileClockBound.open(directory.resolve("clock"));
        MetaStore meta = SqliteMetaStore.open(directory.resolve("meta.db"))) {
      var clock = QuorumClock.single(bound, MachineTime.SYSTEM);
      assertThat(FixedDedup.apply(changed(empty), meta, true)).isEqualTo(changed(empty));
      JournalServer.openReplica(first, replica, clock).close();

      JournalConfig restarted = FixedDedup.apply(changed(first.directory()), meta, true);
      try (JournalServer journal = JournalServer.openReplica(restarted, replica, clock)) {
        assertThat(journal.dedupWindow()).isEqualTo(first.dedupWindow());
      }
      assertThat(FixedDedup.apply(changed(empty), meta, false))
          .isEqualTo(changed(empty).withDedup(first.dedupWindow(), restarted.dedupBytes()));
    }
  }
}
