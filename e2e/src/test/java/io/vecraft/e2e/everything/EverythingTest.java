package io.vecraft.e2e.everything;

import io.vecraft.e2e.everything.server.EmbeddedServer;
import io.vecraft.e2e.everything.server.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The test of everything on a single node. */
class EverythingTest {
  private static final int SCALE = Integer.getInteger("vecraft.scale", 1);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void everyAnswerEqualsTheModel() throws IOException {
    seeds().run(SCALE);
  }

  /** Only a server in this process shows its threads, and only one in another can be killed. */
  private Seeds seeds() {
    return new Seeds(
        directory,
        "--single",
        (own, seed, dice) ->
            seed % 3 == 2 ? new ServerProcess(own, dice) : new EmbeddedServer(own, dice));
  }
}
