package io.vecraft.program.cli.serve;

import io.vecraft.common.Threads;
import io.vecraft.program.cli.output.ExitCodes;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server that runs until SIGTERM or Ctrl-C; the process ends when it has been closed. */
public final class Running {
  private static final Logger LOG = LoggerFactory.getLogger(Running.class);

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AutoCloseable server;

  private Running(AutoCloseable server) {
    this.server = server;
  }

  /** Sees to it that the server is closed when the process is told to end. */
  public static Running closing(AutoCloseable server) {
    var running = new Running(server);
    Threads.atExit(running::close);
    return running;
  }

  private synchronized void close() {
    if (stopped.getCount() == 0) {
      return;
    }
    try {
      server.close();
    } catch (Exception e) {
      LOG.warn("the server did not close in order", e);
    } finally {
      stopped.countDown();
    }
  }

  /** Waits for the end, and returns the exit code. An interrupt closes the server too. */
  int await() throws InterruptedException {
    try {
      stopped.await();
    } catch (InterruptedException e) {
      close();
      throw e;
    }
    return ExitCodes.OK;
  }
}
