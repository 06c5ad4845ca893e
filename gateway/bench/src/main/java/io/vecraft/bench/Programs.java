package io.vecraft.bench;

import java.io.InterruptedIOException;
import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Command lines of other processes. */
public final class Programs {
  private Programs() {}

  /** The texts of the values; a collection contributes those of its elements. */
  public static List<String> words(Object... values) {
    return Stream.of(values)
        .<Object>flatMap(value -> value instanceof Collection<?> c ? c.stream() : Stream.of(value))
        .map(String::valueOf)
        .toList();
  }

  /** A JVM with the flags and the class path of this one, but without its agents. */
  public static List<String> java() {
    List<String> flags =
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(flag -> !flag.startsWith("-javaagent") && !flag.startsWith("-agentlib"))
            .toList();
    String java = ProcessHandle.current().info().command().orElse("java");
    return words(java, flags, "-cp", System.getProperty("java.class.path"));
  }

  /** A command of {@code vecraft} with that maximum of the heap. */
  public static List<String> vecraft(String heap, Object... arguments) {
    return words(java(), "-Xmx" + heap, "io.vecraft.program.cli.Vecraft", words(arguments));
  }

  /** Waits for the end of the process. */
  public static int exitCode(Process process) throws InterruptedIOException {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while process " + process.pid() + " ran");
    }
  }
}
