package io.vecraft.program.local;

import java.util.List;
import java.util.Map;

/**
 * Switches the optimizing compiler off where the processes of a cluster share few cores. Each JVM
 * compiles for itself, and together they would keep the cores busy for many minutes.
 */
final class CompilerChoice {
  private static final String OPTIONS = "VECRAFT_JAVA_OPTS";
  private static final String FIRST_COMPILER_ONLY = "-XX:TieredStopAtLevel=1";
  private static final int PROCESSES_PER_CORE_MAX = 2;

  private CompilerChoice() {}

  /** Adds the option for one of the processes to its environment, before those of the user. */
  static void addTo(
      Map<String, String> environment, LocalProcess process, List<LocalProcess> all, int cores) {
    // Only the optimizing compiler turns the comparison of vectors into SIMD instructions.
    if (all.size() > PROCESSES_PER_CORE_MAX * cores && !process.has("storage")) {
      environment.merge(OPTIONS, FIRST_COMPILER_ONLY, (ofUser, ours) -> ours + " " + ofUser);
    }
  }
}
