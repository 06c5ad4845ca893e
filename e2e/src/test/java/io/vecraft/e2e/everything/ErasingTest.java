package io.vecraft.e2e.everything;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import io.vecraft.e2e.everything.model.Ledger;
import io.vecraft.e2e.everything.server.Cluster;
import io.vecraft.e2e.everything.server.Server;
import io.vecraft.e2e.everything.server.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The erasures of the test of everything alone, on a database without a past. */
@Tag("last_tier")
@Tag("etcd")
class ErasingTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Dice dice = new Dice(Long.getLong("vecraft.seed", 1));

  @Test
  void onASingleNode() throws IOException {
    run(new ServerProcess(directory, dice));
  }

  @Test
  void inACluster() throws IOException {
    run(new Cluster(directory, 1, 0, dice));
  }

  private void run(Server server) throws IOException {
    try (var api = new Api(server::endpoint)) {
      var ledger = new Ledger(ConcurrentHashMultiset.create(), (_, _) -> false);
      var database = new Database(server, api, new Clock(server.clockFile(), 0), List.of(), ledger);
      server.start();
      new Erasing(database, dice).run();
    } finally {
      server.stop();
    }
    assertThat(server.errors()).isEmpty();
  }
}
