package io.vecraft.e2e.cluster;

import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A cluster that is created with the data of an archive. */
final class RestoredCluster {
  private RestoredCluster() {}

  /** What is done with a cluster. */
  interface Action {
    void run(Rest rest) throws IOException;
  }

  /** Creates one with three journal nodes in a new directory, archived there too, and ends it. */
  static void run(Path directory, Path archive, Action action) throws IOException {
    SmallCluster.run(
        directory,
        List.of("VECRAFT_RESTORE_FROM=" + archive, "VECRAFT_ARCHIVE=" + archive),
        (cluster, rest) -> action.run(rest));
  }
}
