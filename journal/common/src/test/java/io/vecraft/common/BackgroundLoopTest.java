package io.vecraft.common;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(120)
class BackgroundLoopTest {
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration LONG = Duration.ofDays(1);

  private final AtomicInteger runs = new AtomicInteger();
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(BackgroundLoop.class);

  @BeforeEach
  void listen() {
    logged.start();
    logger.setAdditive(false);
    logger.addAppender(logged);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setAdditive(true);
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(1));
  }

  private long warnings() {
    return logged.list.stream().filter(e -> e.getLevel() == Level.WARN).count();
  }

  @Test
  void repeatsAfterEachPause() {
    try (var loop = new BackgroundLoop("test", SHORT, runs::incrementAndGet).start()) {
      await().until(() -> runs.get() > 3);
    }
  }

  @Test
  void aWakeUpEndsThePauseOnce() {
    try (var loop = new BackgroundLoop("test", LONG, runs::incrementAndGet).start()) {
      loop.wake();
      await().until(() -> runs.get() == 1);
      loop.wake();
      await().until(() -> runs.get() == 2);
      await().during(Duration.ofMillis(50)).until(() -> runs.get() == 2);
    }
  }

  @Test
  void aWakeUpDuringARunIsNotLost() {
    var inside = new CountDownLatch(1);
    var woken = new CountDownLatch(1);
    var loop =
        new BackgroundLoop(
            "test",
            LONG,
            () -> {
              runs.incrementAndGet();
              inside.countDown();
              woken.await();
            });
    loop.wake();
    try (loop) {
      loop.start();
      await().until(() -> inside.getCount() == 0);
      loop.wake();
      loop.wake();
      woken.countDown();
      await().until(() -> runs.get() == 2);
      await().during(Duration.ofMillis(50)).until(() -> runs.get() == 2);
    }
  }

  @Test
  void aFailureIsLoggedOncePerKindUntilARunSucceeds() {
    var loop =
        new BackgroundLoop(
            "test",
            SHORT,
            () -> {
              switch (runs.incrementAndGet()) {
                case 1, 2, 4 -> throw new IllegalStateException("one kind");
                case 3 -> throw new AssertionError("another");
                case 6 -> throw new VecraftException(ErrorCode.UNAVAILABLE, "after a success");
                case 7 -> throw new IllegalStateException("the first kind again");
                default -> {}
              }
            });
    try (loop) {
      loop.start();
      await().until(() -> runs.get() > 8);
    }
    assertThat(warnings()).isEqualTo(4);
  }

  @Test
  void errorsAndStrayInterruptsAreCountedAndDoNotEndTheLoop() {
    long before = Threads.failures();
    var loop =
        new BackgroundLoop(
            "test",
            SHORT,
            () -> {
              switch (runs.incrementAndGet()) {
                case 1, 2 -> throw new InternalError("a fault in a mapped file");
                case 3 -> throw new InterruptedException("of something else");
                case 5 -> Thread.currentThread().interrupt();
                default -> {}
              }
            });
    try (loop) {
      loop.startOnPlatform();
      await().until(() -> runs.get() > 6);
    }
    assertThat(Threads.failures() - before).isEqualTo(4);
    assertThat(warnings()).isEqualTo(3);
  }

  @Test
  void closingWaitsForTheRunInProgressAndDoesNotInterruptIt() throws Exception {
    var inside = new CountDownLatch(1);
    var go = new CountDownLatch(1);
    var whole = new AtomicBoolean();
    var loop =
        new BackgroundLoop(
            "test",
            SHORT,
            () -> {
              runs.incrementAndGet();
              inside.countDown();
              go.await();
              whole.set(true);
            });
    loop.start();
    inside.await();
    assertThat(loop.close(SHORT)).isFalse();
    go.countDown();
    loop.close();
    assertThat(whole).isTrue();
    assertThat(runs).hasValue(1);
  }

  @Test
  void interruptsARunThatBlocks() throws Exception {
    var inside = new CountDownLatch(1);
    var loop =
        new BackgroundLoop(
            "test",
            SHORT,
            () -> {
              inside.countDown();
              Thread.sleep(LONG);
            });
    loop.start();
    inside.await();
    assertThat(loop.interrupt(LONG)).isTrue();
    assertThat(warnings()).isZero();
  }

  @Test
  void theTaskMayStopItsLoop() {
    var loops = new BackgroundLoop[1];
    loops[0] =
        new BackgroundLoop(
            "test",
            SHORT,
            () -> {
              runs.incrementAndGet();
              loops[0].stop();
            });
    loops[0].start();
    await().until(() -> loops[0].close(Duration.ZERO));
    assertThat(runs).hasValue(1);
  }

  @Test
  void oneThatWasNeverStartedCloses() {
    new BackgroundLoop("test", LONG, runs::incrementAndGet).close();
    assertThat(runs).hasValue(0);
  }
}
