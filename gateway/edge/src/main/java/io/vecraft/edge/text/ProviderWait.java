package io.vecraft.edge.text;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.util.Optional;

/**
 * Lets another thread cancel the wait for a provider. Only that wait is interrupted: elsewhere an
 * interrupt would close the files of shards or of the journal.
 */
final class ProviderWait {
  // Guarded by this.
  private Optional<Thread> waiting = Optional.empty();
  private boolean cancelled;

  void run(Runnable call) {
    enter();
    try {
      call.run();
    } finally {
      leave();
    }
  }

  /** Within {@link #run}: runs something that must not be interrupted. */
  void aside(Runnable action) {
    leave();
    action.run();
    enter();
  }

  /** Ends the present wait, and refuses all later ones. */
  synchronized void cancel() {
    cancelled = true;
    waiting.ifPresent(Thread::interrupt);
  }

  private synchronized void enter() {
    if (cancelled) {
      throw new VecraftException(ErrorCode.MOVED, "the texts are no longer embedded here");
    }
    waiting = Optional.of(Thread.currentThread());
  }

  private synchronized void leave() {
    waiting = Optional.empty();
    Thread.interrupted();
  }
}
