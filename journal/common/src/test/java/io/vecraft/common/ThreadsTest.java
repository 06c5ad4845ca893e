package io.vecraft.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(120)
class ThreadsTest {
  private static final String FAULT = "a fault in a mapped file";

  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(Threads.class);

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

  private static <T> T fault() {
    throw new InternalError(FAULT);
  }

  private List<String> causes() {
    synchronized (logged) {
      return logged.list.stream().map(event -> event.getThrowableProxy().getMessage()).toList();
    }
  }

  @Test
  void anErrorIsLoggedAndCountedHoweverTheWorkIsRun() {
    long before = Threads.failures();
    try (var executor = Threads.executor("test");
        var pool = Threads.pool("test", 1, new LinkedBlockingQueue<>())) {
      List<Consumer<Runnable>> ways =
          List.of(
              work -> Threads.start("test", work),
              work -> Threads.startOnPlatform("test", work),
              executor::execute,
              pool::execute,
              // The pool has replaced the thread that died.
              pool::execute,
              work -> Threads.whenDone(CompletableFuture.completedFuture(1), (_, _) -> work.run()));
      ways.forEach(way -> way.accept(ThreadsTest::fault));
      await().atMost(Duration.ofMinutes(1)).until(() -> causes().size() == ways.size());
      assertThat(causes()).containsOnly(FAULT);
      assertThat(Threads.failures() - before).isEqualTo(ways.size());
    }
  }

  @Test
  void ofAFutureThatNobodyReadsOnlyAnUnexpectedFailureIsCounted() {
    long before = Threads.failures();
    var away = new VecraftException(ErrorCode.UNAVAILABLE, "away");
    assertThat(Threads.ended("test", CompletableFuture.failedFuture(away))).isCompleted();
    Threads.ended("test", CompletableFuture.runAsync(ThreadsTest::fault)).join();
    assertThat(Threads.failures() - before).isOne();
    assertThat(causes()).contains(FAULT);
  }

  @Test
  void theOwnerOfAnEssentialThreadLearnsOfItsDeath() throws Exception {
    var death = new CompletableFuture<Throwable>();
    Thread ending = Threads.essential("test", () -> {}, death::complete);
    ending.start();
    ending.join();
    assertThat(death).isNotDone();

    Threads.essential("test", ThreadsTest::fault, death::complete).start();
    assertThat(death.get()).hasMessage(FAULT);
    assertThat(causes()).containsExactly(FAULT);
  }

  static final class WithBrokenLoop {
    public static void main(String[] arguments) throws InterruptedException {
      new BackgroundLoop("upkeep", ThreadsTest::fault, () -> {}).start();
      Thread.sleep(Duration.ofMinutes(1));
    }
  }

  @Test
  void aLoopThatCannotContinueEndsTheProcess() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                WithBrokenLoop.class.getName())
            .redirectErrorStream(true)
            .start();
    assertThat(process.inputReader().readAllAsString())
        .contains("fatal: upkeep cannot be repeated: " + FAULT);
    assertThat(process.waitFor()).isEqualTo(70);
  }

  @Test
  void virtualThreadsAreUsedUnlessTheJdkLosesTheirWakeUps() throws InterruptedException {
    assertThat(Stream.of("25", "25.0.2", "25.0.3", "25.0.10", "26", "26.0.1", "27"))
        .filteredOn(version -> Threads.losesWakeUps(Runtime.Version.parse(version)))
        .containsExactly("25", "25.0.2", "26");
    Thread thread = Threads.start("any", () -> {});
    thread.join();
    assertThat(thread.isVirtual()).isNotEqualTo(Threads.losesWakeUps(Runtime.version()));
  }
}
