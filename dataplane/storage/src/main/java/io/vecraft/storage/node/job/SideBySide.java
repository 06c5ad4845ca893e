package io.vecraft.storage.node.job;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.common.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Does long work for a few items at once, each on a thread of its own. */
final class SideBySide {
  private SideBySide() {}

  /**
   * Returns when the work on all items has ended, because the caller may then free what they share.
   * It throws the first failure, with the others suppressed.
   *
   * @param items not empty; the calling thread takes the first
   * @param work also gets whether the work on another item has failed, and should end then
   */
  static <T> void run(String name, List<T> items, BiConsumer<T, BooleanSupplier> work) {
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    Consumer<T> attempt =
        item -> {
          try {
            work.accept(item, () -> !failures.isEmpty());
          } catch (RuntimeException | Error e) {
            failures.add(e);
          }
        };
    List<Thread> others = new ArrayList<>();
    try {
      for (T item : items.subList(1, items.size())) {
        others.add(Threads.startOnPlatform(name, () -> attempt.accept(item)));
      }
      attempt.accept(items.getFirst());
    } finally {
      others.forEach(Uninterruptibles::joinUninterruptibly);
    }
    Throwable first = failures.poll();
    if (first != null) {
      failures.stream().filter(other -> !other.equals(first)).forEach(first::addSuppressed);
      Throwables.throwIfUnchecked(first);
    }
  }
}
