package io.vecraft.client;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Calls for the parts of something, one after the other. The first failure ends them. */
final class InOrder<P, R> {
  private final Iterator<P> parts;
  private final Function<P, CompletableFuture<R>> call;
  private final List<R> results = new ArrayList<>();
  private volatile @Nullable CompletableFuture<R> current;
  private final CompletableFuture<List<R>> all =
      new CompletableFuture<>() {
        @Override
        public boolean cancel(boolean mayInterrupt) {
          boolean cancelled = super.cancel(mayInterrupt);
          CompletableFuture<R> running = current;
          if (running != null) {
            running.cancel(mayInterrupt);
          }
          return cancelled;
        }
      };

  private InOrder(Iterator<P> parts, Function<P, CompletableFuture<R>> call) {
    this.parts = parts;
    this.call = call;
  }

  static <P, R> CompletableFuture<List<R>> run(
      Iterator<P> parts, Function<P, CompletableFuture<R>> call) {
    InOrder<P, R> calls = new InOrder<>(parts, call);
    calls.next();
    return calls.all;
  }

  private void next() {
    try {
      while (!all.isDone() && parts.hasNext()) {
        CompletableFuture<R> running = call.apply(parts.next());
        current = running;
        if (!running.isDone() || running.isCompletedExceptionally()) {
          running.whenComplete((result, failure) -> {
            if (failure == null) {
              results.add(result);
              next();
            } else {
              all.completeExceptionally(failure);
            }
          });
          return;
        }
        // A call that blocks has ended already; a callback for each part would fill the stack.
        results.add(running.join());
      }
      all.complete(results);
    } catch (RuntimeException | Error e) {
      all.completeExceptionally(e);
    }
  }
}
