package io.vecraft.e2e.crash;

import io.vecraft.e2e.crash.SingleNodeLife.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A single node is written, stopped and killed, its journal is cut, its archive vanishes and
 * returns, and snapshots are made, in a random order. After every step the first default read
 * equals the model, and every acknowledged snapshot restores to the model of its moment.
 */
@Tag("ci_tier")
class SingleNodeLifeTest {
  private static final int SCALE = Integer.getInteger("vecraft.scale", 1);
  private static final long SEED = Long.getLong("vecraft.seed", 1);
  private static final int LIVES = Math.ceilDiv(SCALE, 8);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void readsAndSnapshotsAreTrueInAShortLife() throws IOException {
    live(
        SEED,
        new Random(SEED),
        List.of(Step.MOVE_ARCHIVE, Step.SNAPSHOT, Step.CUT, Step.KILL, Step.SNAPSHOT));
  }

  @Test
  @Tag("last_tier")
  void readsAndSnapshotsAreTrueInRandomLives() throws IOException {
    for (int life = 0; life < LIVES; life++) {
      live(SEED + life, 1 + life % 2);
    }
  }

  /** Takes each step as often as there are rounds, and ends with a snapshot. */
  private void live(long seed, int rounds) throws IOException {
    var random = new Random(seed);
    var steps = new ArrayList<Step>();
    for (int round = 0; round < rounds; round++) {
      steps.addAll(List.of(Step.values()));
      steps.add(Step.SNAPSHOT);
    }
    Collections.shuffle(steps, random);
    // A cut brings the archive back, so the last snapshot must succeed whatever came before.
    steps.addAll(List.of(Step.CUT, Step.SNAPSHOT));
    live(seed, random, steps);
  }

  private void live(long seed, Random random, List<Step> steps) throws IOException {
    System.out.printf("Life of a single node, -Dvecraft.seed=%d, in %s%n", seed, directory);
    try (var life = new SingleNodeLife(directory.resolve("life-" + seed), random)) {
      life.begin();
      for (Step step : steps) {
        System.out.println(step);
        life.take(step);
        life.check();
      }
    }
  }
}
