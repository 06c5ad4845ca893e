package io.vecraft.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** What a measurement runs on, and what this process has used of it. */
public final class Machine {
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private Machine() {}

  static ObjectNode describe() {
    return Harness.JSON
        .createObjectNode()
        .put("cpu", field("/proc/cpuinfo", "model name").orElse(SYSTEM.getArch()))
        .put("cores", Runtime.getRuntime().availableProcessors())
        .put("memory_mib", SYSTEM.getTotalMemorySize() >> 20)
        .put("os", SYSTEM.getName() + " " + SYSTEM.getVersion())
        .put("java", Runtime.version().toString())
        .put("load_average", loadAverage());
  }

  /** Of the last minute; a machine that does nothing else has less than 1. */
  static double loadAverage() {
    return Math.round(SYSTEM.getSystemLoadAverage() * 100) / 100.0;
  }

  /** The value of the first line "name: value" in a file that only Linux has. */
  public static Optional<String> field(String file, String name) {
    try (Stream<String> lines = Files.lines(Path.of(file))) {
      return lines
          .filter(line -> line.startsWith(name))
          .findFirst()
          .map(line -> line.substring(line.indexOf(':') + 1).trim());
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty();
    }
  }

  public static long processNanos() {
    return SYSTEM.getProcessCpuTime();
  }

  public static long threadNanos() {
    return THREADS.getCurrentThreadCpuTime();
  }

  public static long compilingMillis() {
    return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
  }

  /** The seconds on the wall clock since that {@link System#nanoTime}. */
  public static double secondsSince(long began) {
    return (System.nanoTime() - began) / 1e9;
  }
}
