package io.vecraft.e2e.everything;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.vecraft.e2e.everything.server.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Runs seeds on one kind of server until everything has happened.
 *
 * <p>{@code -Dvecraft.everything.minutes=N} runs seeds from {@code -Dvecraft.seed} on for that
 * time; 0 runs that seed alone.
 */
final class Seeds {
  private static final Long MINUTES = Long.getLong("vecraft.everything.minutes");

  /** These include two with all features. */
  private static final int EXTRA_SEEDS_MAX = 8;

  private final Multiset<String> evidence = ConcurrentHashMultiset.create();
  private final Set<String> wanted = new TreeSet<>();
  private final Path directory;
  private final String option;
  private final Kind kind;

  /** Chooses the server of a seed. */
  interface Kind {
    Server server(Path directory, long seed, Dice dice);
  }

  /**
   * @param option of {@code ./vecraft test-everything} that chooses this kind of server
   */
  Seeds(Path directory, String option, Kind kind) {
    this.directory = directory;
    this.option = option;
    this.kind = kind;
  }

  /**
   * @param count the least number of seeds, unless a time is set
   */
  void run(int count) throws IOException {
    long chosen = Long.getLong("vecraft.seed", 1);
    // A tier has time for few seeds, so it begins at one with all features.
    long seed = MINUTES == null ? Plan.nextWithAllFeatures(chosen) : chosen;
    long first = seed;
    long end = System.nanoTime() + (MINUTES == null ? 0 : TimeUnit.MINUTES.toNanos(MINUTES));
    do {
      run(seed++);
    } while (MINUTES == null ? seed - first < count : System.nanoTime() - end < 0);
    if (seed - first > 1) {
      wanted.add(Run.RESTORE);
      wanted.add(Run.RESTORED_CHECKPOINTS);
    }
    // One seed cannot promise an effect of everything, and whoever asks for one has time for no
    // more.
    if (MINUTES == null ? count > 1 : MINUTES > 0) {
      for (int extra = 0; extra < EXTRA_SEEDS_MAX && !evidence.containsAll(wanted); extra++) {
        run(seed++);
      }
      assertThat(evidence.elementSet()).as("what has happened").containsAll(wanted);
    }
    System.out.printf("Checked in %d seeds: %s%n", seed - first, TreeMultiset.create(evidence));
    wanted.removeAll(evidence);
    if (!wanted.isEmpty()) {
      System.out.println("Without an effect: " + wanted);
    }
  }

  private void run(long seed) throws IOException {
    var dice = new Dice(seed);
    Path own = Files.createDirectory(directory.toRealPath().resolve("seed-" + seed));
    Server server = kind.server(own, seed, dice);
    Plan plan = Plan.draw(seed, dice, server);
    wanted.addAll(Plan.evidence(server));
    String repeat = "./vecraft test-everything %s --seed %d --minutes 0".formatted(option, seed);
    // A failure of the storage node ends the process in which it runs, so this comes first.
    System.out.printf("Seed %d on %s: %s%n", seed, server, repeat);
    var run = new Run(plan, dice, server, evidence);
    Optional<Throwable> failure = run.run();
    if (failure.isPresent()) {
      throw new AssertionError(
          "seed %d failed on %s%n%s%n%s%nIts files are in %s. Repeat its choices with: %s"
              .formatted(seed, server, plan, run.steps(), own, repeat),
          failure.get());
    }
    if (Boolean.getBoolean("vecraft.everything.steps")) {
      System.out.println(run.steps());
    }
    MoreFiles.deleteRecursively(own, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
