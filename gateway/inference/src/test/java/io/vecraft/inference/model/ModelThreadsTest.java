package io.vecraft.inference.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.common.Deadline;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ModelThreadsTest {
  private final List<String> done = new CopyOnWriteArrayList<>();

  private List<Runnable> work(String name) {
    return List.of(() -> done.add(name));
  }

  @Test
  @Timeout(120)
  void aQueryPassesAnImportThatHoldsEveryThreadAndASmallWriteComesNext() throws Exception {
    Deadline deadline = Deadline.afterMillis(120_000);
    var begun = new CountDownLatch(1);
    var released = new CountDownLatch(1);
    Runnable slowBatch =
        () -> {
          begun.countDown();
          Uninterruptibles.awaitUninterruptibly(released);
        };
    try (var threads = new ModelThreads(1);
        ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      var repeated = new EmbeddingWork(100);
      ModelThreads.Turn second = threads.turn(false, new EmbeddingWork(100), deadline);
      // Its attempt comes after the second import, and keeps the place of its work.
      ModelThreads.Turn first = threads.turn(false, repeated, deadline);
      callers.execute(() -> second.run(List.of(slowBatch, () -> done.add("second import"))));
      begun.await();
      callers.execute(() -> first.run(work("first import")));
      callers.execute(() -> threads.turn(false, new EmbeddingWork(1), deadline).run(work("write")));
      while (first.pool().getQueue().size() < 3) {
        Thread.yield();
      }
      assertThat(
              threads.turn(false, new EmbeddingWork(9), Deadline.afterMillis(1)).run(work("late")))
          .isFalse();

      threads.turn(true, new EmbeddingWork(1), deadline).run(work("query"));
      released.countDown();
    }
    assertThat(done).containsExactly("query", "write", "first import", "second import");
  }
}
