package io.vecraft.hooks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints the duration and the processor time of each slow test class. A long duration with little
 * processor time means that the class waits for a timer.
 */
public final class SlowClasses implements TestExecutionListener {
  private static final double SLOW_S = 1;
  private static final double TICKS_PER_S = 100;

  private record Reading(double seconds, double processorSeconds) {
    static Reading now() {
      ProcessHandle self = ProcessHandle.current();
      return new Reading(
          System.nanoTime() / 1e9,
          Stream.concat(Stream.of(self), self.descendants()).mapToDouble(Reading::usedBy).sum());
    }

    /** Only Linux also reports the time of the children that have ended. */
    private static double usedBy(ProcessHandle process) {
      try {
        String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        // These fields are utime, stime, cutime and cstime.
        return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum() / TICKS_PER_S;
      } catch (IOException e) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
      }
    }
  }

  private final Map<TestIdentifier, Reading> began = new ConcurrentHashMap<>();

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.getSource().orElse(null) instanceof ClassSource) {
      began.put(test, Reading.now());
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Reading start = began.remove(test);
    if (start == null) {
      return;
    }
    Reading end = Reading.now();
    if (end.seconds - start.seconds >= SLOW_S) {
      System.out.printf(
          "%.0f s, %.0f s of processor time in %s%n",
          end.seconds - start.seconds,
          end.processorSeconds - start.processorSeconds,
          test.getLegacyReportingName());
    }
  }
}
