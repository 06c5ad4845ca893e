package io.vecraft.bench.driver;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The processor time of another process, with all its threads. The JDK reports it in steps of 10 ms
 * on Linux, too coarse for short rounds, so there the kernel's clock of the process is read.
 */
public final class ProcessorClock {
  private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

  private ProcessorClock() {}

  /**
   * Nanoseconds, user and system.
   *
   * @param compiling the part of the JVM's compiler threads; 0 where the system does not tell
   */
  public record Time(long all, long compiling) {
    public Time since(Time earlier) {
      return new Time(all - earlier.all, compiling - earlier.compiling);
    }
  }

  private static final class Libc {
    static final MethodHandle CLOCK_OF_PROCESS = function("clock_getcpuclockid");
    static final MethodHandle TIME = function("clock_gettime");

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name),
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
    }
  }

  static Time read(MeasuredServer server) throws IOException {
    return IS_LINUX ? read(server.pid()) : new Time((long) (server.cpuSeconds() * 1e9), 0);
  }

  /** The time of any process, on Linux. */
  public static Time read(long pid) throws IOException {
    return new Time(nanos(pid), compilingNanos(pid));
  }

  private static long compilingNanos(long pid) throws IOException {
    long nanos = 0;
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
      for (Path thread : threads) {
        try {
          if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
            String times = Files.readString(thread.resolve("schedstat"));
            nanos += Long.parseLong(times.substring(0, times.indexOf(' ')));
          }
        } catch (IOException e) {
          // The thread has ended, or the kernel keeps no such times.
        }
      }
    }
    return nanos;
  }

  private static long nanos(long pid) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment clock = arena.allocate(ValueLayout.JAVA_INT);
      MemorySegment time = arena.allocate(ValueLayout.JAVA_LONG, 2);
      call(Libc.CLOCK_OF_PROCESS, Math.toIntExact(pid), clock);
      call(Libc.TIME, clock.get(ValueLayout.JAVA_INT, 0), time);
      return TimeUnit.SECONDS.toNanos(time.getAtIndex(ValueLayout.JAVA_LONG, 0))
          + time.getAtIndex(ValueLayout.JAVA_LONG, 1);
    }
  }

  private static void call(MethodHandle function, int argument, MemorySegment result) {
    int status;
    try {
      status = (int) function.invokeExact(argument, result);
    } catch (Throwable e) {
      throw new IllegalStateException("the processor time of the server cannot be read", e);
    }
    if (status != 0) {
      throw new IllegalStateException("the server has ended during the measurement");
    }
  }
}
