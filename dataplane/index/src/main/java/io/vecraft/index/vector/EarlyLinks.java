package io.vecraft.index.vector;

import java.lang.ref.Reference;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Links the native functions of a search on another thread, while the process is still starting.
 * Each takes several milliseconds at its first call, which the first search would wait for.
 */
final class EarlyLinks {
  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private EarlyLinks() {}

  /** Does nothing after the first time. */
  static void start() {
    // This thread loads the library, so that two threads never race to initialize the linker.
    if (NativeLibrary.isUsed() && !STARTED.getAndSet(true)) {
      Thread.ofPlatform().daemon().name("link-kernel").start(EarlyLinks::callEach);
    }
  }

  /** In the order in which a search needs them. */
  private static void callEach() {
    float[] zeros = new float[Rotation.length(1)];
    var table = new QueryTable(zeros.length);
    Kernels.dot(zeros, zeros);
    new CodeKernel(zeros.length).query(zeros);
    Kernels.sum(zeros);
    Kernels.widenRow(table.address(), zeros);
    new Rotation(1).rotate(zeros);
    table.set(zeros);
    EdgeKernel.of(table, new float[EdgeCodes.SLOTS]).prefetch(table.address(), 1);
    var frontier = new Frontier();
    frontier.add(0, 0);
    frontier.removeFirst();
    Kernels.dot(zeros, new long[] {table.address()}, 0, 1, new float[1]);
    Reference.reachabilityFence(table);
  }
}
