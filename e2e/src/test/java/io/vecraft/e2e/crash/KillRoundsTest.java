package io.vecraft.e2e.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code kill -9} at random moments. Short by default; {@code -Dvecraft.crash.rounds=200} is the
 * long form, {@code -Dvecraft.seed=N} repeats the plans of a run (not its interleavings).
 */
class KillRoundsTest {
  private static final int SCALE = Integer.getInteger("vecraft.scale", 1);
  private static final int ROUNDS = Integer.getInteger("vecraft.crash.rounds", 2 * SCALE);
  private static final int DIRECTORIES = Math.clamp(ROUNDS / 8, 1, 10);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  @Test
  void nothingAcknowledgedIsLostAndNothingHappensTwice() throws IOException {
    run(ROUNDS, DIRECTORIES);
  }

  private void run(int rounds, int directories) throws IOException {
    long seed = Long.getLong("vecraft.seed", 1);
    int perDirectory = rounds / directories;
    System.out.printf("Kill rounds: %d, -Dvecraft.seed=%d%n", rounds, seed);
    var random = new Random(seed);
    int done = 0;
    while (done < rounds) {
      Path data = root.resolve("data-" + done);
      try (var directory = new KillRounds(data, random.nextLong())) {
        for (int i = 0; i < Math.max(1, perDirectory) && done < rounds; i++, done++) {
          System.out.println(directory.round("round-" + done));
        }
        List<String> complaints = KilledServer.complaints(data);
        complaints.forEach(System.out::println);
        if (complaints.stream().anyMatch(c -> c.startsWith("ERROR"))) {
          throw new AssertionError("the server logged errors");
        }
      } catch (IOException | RuntimeException | AssertionError e) {
        throw new AssertionError(
            "round %d of seed %d failed; data and log are kept at %s".formatted(done, seed, data),
            e);
      }
    }
    System.out.printf("Kill rounds: all %d as the model says%n", rounds);
  }
}
