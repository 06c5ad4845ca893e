package io.vecraft.program;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Makes Netty track every buffer in all tests of this module, and fails the class after which one
 * was collected without a release. A buffer that is collected late fails a later class; the report
 * has the stack traces of the buffer's use.
 */
public final class LeakedBuffers implements BeforeAllCallback, AfterAllCallback {
  private static final BlockingQueue<String> REPORTS = new LinkedBlockingQueue<>();
  private static final AppenderBase<ILoggingEvent> LISTENER =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getMessage().startsWith("LEAK:")) {
            REPORTS.add(event.getFormattedMessage());
          }
        }
      };

  @Override
  public void beforeAll(ExtensionContext context) {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    // An earlier test may have reset the configuration of the log.
    LISTENER.start();
    ((Logger) LoggerFactory.getLogger(ResourceLeakDetector.class)).addAppender(LISTENER);
  }

  @Override
  public void afterAll(ExtensionContext context) throws InterruptedException {
    assertThat(collect()).as("buffers that were never released").isEmpty();
  }

  /** Returns the leaks since the last call. */
  static List<String> collect() throws InterruptedException {
    collectGarbage();
    // Netty reports the leaks that the JVM has queued by now when it tracks the next buffer.
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    ByteBufAllocator.DEFAULT.directBuffer(1).release();
    var reports = new ArrayList<String>();
    REPORTS.drainTo(reports);
    return reports;
  }

  private static void collectGarbage() throws InterruptedException {
    var queue = new ReferenceQueue<>();
    var sentinel = new PhantomReference<>(new Object(), queue);
    do {
      System.gc();
    } while (queue.remove(1_000) == null);
    Reference.reachabilityFence(sentinel);
  }
}
