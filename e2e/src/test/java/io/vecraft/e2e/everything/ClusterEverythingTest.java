package io.vecraft.e2e.everything;

import io.vecraft.e2e.everything.server.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The test of everything on a cluster of processes. */
@Tag("ci_tier")
@Tag("etcd")
class ClusterEverythingTest {
  private static final int SCALE = Integer.getInteger("vecraft.scale", 1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void everyAnswerEqualsTheModel() throws IOException {
    seeds().run(Math.ceilDiv(SCALE, 2));
  }

  /** The seeds with data nodes also have a restore. */
  private Seeds seeds() {
    return new Seeds(
        directory,
        "--cluster",
        (own, seed, dice) ->
            seed % 6 == 3
                ? Cluster.compact(own, dice)
                : new Cluster(own, seed % 3 == 0 ? 3 : 1, seed % 4 == 0 ? 4 : 0, dice));
  }
}
