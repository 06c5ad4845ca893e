package io.vecraft.bench.journal;

import io.vecraft.bench.Machine;

/** With few cores, the JVM's compiler takes most of them for the first minute of a load. */
final class WarmUp {
  /** Part of a turn's time that may go to the compiler when it is at rest. */
  private static final double COMPILING_MAX = 0.05;

  private static final int TURNS_MAX = 20;

  private WarmUp() {}

  /** Repeats a turn until the compiler is at rest; a quick run has one turn. */
  static void run(boolean quick, Runnable turn) {
    double compiling = 1;
    for (int i = 0; i < (quick ? 1 : TURNS_MAX) && compiling > COMPILING_MAX; i++) {
      long before = Machine.compilingMillis();
      long began = System.nanoTime();
      turn.run();
      compiling = (Machine.compilingMillis() - before) / 1e3 / Machine.secondsSince(began);
    }
  }
}
