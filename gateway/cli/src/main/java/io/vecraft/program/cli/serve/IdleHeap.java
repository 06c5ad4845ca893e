package io.vecraft.program.cli.serve;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.program.standalone.Standalone;
import java.time.Duration;

/**
 * Shrinks the heap of a folder's server whose notebook has become idle. The serial collector would
 * keep the garbage of an import until the heap is full.
 */
final class IdleHeap implements AutoCloseable {
  private static final long GROWTH_BYTES = 32 << 20;

  private final Standalone server;
  private final BackgroundLoop loop =
      new BackgroundLoop("idle-heap", Duration.ofSeconds(5), this::shrink);
  private long settledBytes = Runtime.getRuntime().totalMemory();

  IdleHeap(Standalone server) {
    this.server = server;
  }

  IdleHeap start() {
    loop.startOnPlatform();
    return this;
  }

  private void shrink() {
    if (server.isIdle() && Runtime.getRuntime().totalMemory() > settledBytes + GROWTH_BYTES) {
      System.gc();
      settledBytes = Runtime.getRuntime().totalMemory();
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
