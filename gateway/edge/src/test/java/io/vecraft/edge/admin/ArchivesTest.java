package io.vecraft.edge.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.ArchiveStatus;
import io.vecraft.proto.journal.DiskStatus;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.StatusResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ArchivesTest {
  @Test
  void aPartitionIsListedWhileItsLeaderChanges() {
    var journal = StatusResponse.newBuilder();
    for (int partition : new int[] {Partitions.SYSTEM, 3, 4}) {
      journal.addPartitions(PartitionStatus.newBuilder().setPartition(partition));
    }
    journal.addDisks(
        DiskStatus.newBuilder()
            .setArchive(
                ArchiveStatus.newBuilder()
                    .putPartitionLagMs(Partitions.SYSTEM, 900)
                    .putPartitionLagMs(3, 200)));
    assertThat(Archives.lags(journal.build()))
        .isEqualTo(Map.of(Partitions.SYSTEM, 900L, 3, 200L, 4, 900L));
  }
}
