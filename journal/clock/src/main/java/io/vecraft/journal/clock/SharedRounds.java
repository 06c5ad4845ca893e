package io.vecraft.journal.clock;

import io.vecraft.common.Threads;
import io.vecraft.common.Waits;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Rounds that callers share: at most one is under way; callers that come meanwhile are gathered in
 * the next one, which is sent when that one has ended. Nobody joins a round that has been sent: its
 * answers may be older than what the newcomer has seen.
 *
 * @param <T> what callers bring and what a round answers
 */
public final class SharedRounds<T> {
  private final Function<T, CompletableFuture<T>> send;
  private boolean underway; // guarded by this
  private Optional<Gathering<T>> next = Optional.empty(); // guarded by this

  public SharedRounds(Function<T, CompletableFuture<T>> send) {
    this.send = send;
  }

  private record Gathering<T>(T input, CompletableFuture<T> answer) {}

  /** The answer of a round that begins from now on, with {@code input} merged into its input. */
  public CompletableFuture<T> join(T input, BinaryOperator<T> merge) {
    Gathering<T> mine;
    synchronized (this) {
      mine =
          next.map(g -> new Gathering<>(merge.apply(g.input(), input), g.answer()))
              .orElseGet(() -> new Gathering<>(input, new CompletableFuture<>()));
      if (underway) {
        next = Optional.of(mine);
        return mine.answer();
      }
      underway = true;
    }
    start(mine);
    return mine.answer();
  }

  private void start(Gathering<T> round) {
    // A round that cannot be sent must end too, or no other would begin.
    var sent = CompletableFuture.completedFuture(round.input()).thenCompose(send);
    Threads.whenDone(
        sent,
        (answer, failure) -> {
          Optional<Gathering<T>> following;
          synchronized (this) {
            following = next;
            next = Optional.empty();
            underway = following.isPresent();
          }
          following.ifPresent(this::start);
          if (failure == null) {
            round.answer().complete(answer);
          } else {
            round.answer().completeExceptionally(Waits.cause(failure));
          }
        });
  }
}
