package io.vecraft.e2e.cluster;

import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.e2e.crash.DisasterClients;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.local.LocalCluster.Signal;
import io.vecraft.program.local.LocalProcess;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All processes of a cluster are killed while clients write, all data is deleted, and a new cluster
 * is created from the archive. The clients retry throughout.
 */
@Tag("last_tier")
@Tag("etcd")
class ClusterDisasterTest {
  @TempDir Path directory;

  @Test
  void archivedWritesSurviveAndRetriesGetTheirFirstOutcome() throws IOException {
    Path lost = directory.resolve("lost");
    Path archive = directory.resolve("archive");
    try (var clients = new DisasterClients()) {
      SmallCluster.run(
          lost,
          List.of("VECRAFT_ARCHIVE=" + archive, "VECRAFT_ARCHIVE_INTERVAL_S=2"),
          (cluster, rest) -> {
            List<LocalProcess> journals = SmallCluster.processes(cluster, "journal");
            clients.writeUntilArchived(
                rest, journals.stream().map(p -> URI.create(p.health())).toList());
            for (LocalProcess process : cluster.processes()) {
              cluster.signal(process.name(), Signal.KILL);
            }
            clients.disconnect();
          });
      MoreFiles.deleteRecursively(lost, RecursiveDeleteOption.ALLOW_INSECURE);

      var latest = new Past(new ArchiveSettings(archive.toString()), "latest", Optional.empty());
      long restored = DatabaseRestore.of(latest).chosen().getStamp();
      RestoredCluster.run(
          directory.resolve("restored"),
          archive,
          rest -> {
            clients.check(rest, restored);
            rest.send("PUT", "/v1/journal", "", "{\"data_partitions\":3}").ok();
            await("the restored cluster has another partition")
                .atMost(SmallCluster.PATIENCE)
                .until(() -> rest.get("/v1/journal").body().path("data_partitions").asInt() == 3);
          });
    }
  }
}
