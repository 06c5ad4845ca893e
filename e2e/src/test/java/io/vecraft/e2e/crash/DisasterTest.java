package io.vecraft.e2e.crash;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.e2e.http.Rest;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server is killed while clients write, its data directory is deleted, and the newest moment of
 * the archive is restored. The clients retry throughout.
 */
@Tag("ci_tier")
class DisasterTest {
  @TempDir Path directory;
  private final DisasterClients clients = new DisasterClients();

  @AfterEach
  void stop() {
    clients.close();
  }

  @Test
  void archivedWritesSurviveAndRetriesGetTheirFirstOutcome() throws Exception {
    Path data = directory.resolve("data");
    String archive = directory.resolve("archive").toString();
    try (KilledServer killed =
        KilledServer.launch(data, List.of("--archive", archive, "--archive-interval-s", "1"))) {
      URI endpoint = killed.awaitReady(data);
      try (var rest = new Rest(endpoint)) {
        clients.writeUntilArchived(rest, List.of(endpoint));
        killed.kill();
        clients.disconnect();
      }
    }
    MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);

    var restore =
        DatabaseRestore.of(new Past(new ArchiveSettings(archive), "latest", Optional.empty()));
    restore.write(data, count -> {});
    try (Standalone next = Standalone.start(StandaloneConfig.builder(data).port(0).build());
        var rest = new Rest(URI.create("http://127.0.0.1:" + next.port()))) {
      clients.check(rest, restore.chosen().getStamp());
    }
  }
}
