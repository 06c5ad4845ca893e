package io.vecraft.bench;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.TimeUnit;

/**
 * The processor time of another process, with all its threads. The JDK reports it in steps of 10 ms
 * on Linux, too coarse for short rounds, so there the kernel's clock of the process is read.
 */
final class ProcessorClock {
  private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

  private ProcessorClock() {}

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

  /** Nanoseconds so far, user and system. */
  static long nanos(MeasuredServer server) {
    if (!IS_LINUX) {
      return server.cpu().toNanos();
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment clock = arena.allocate(ValueLayout.JAVA_INT);
      MemorySegment time = arena.allocate(ValueLayout.JAVA_LONG, 2);
      call(Libc.CLOCK_OF_PROCESS, Math.toIntExact(server.pid()), clock);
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
