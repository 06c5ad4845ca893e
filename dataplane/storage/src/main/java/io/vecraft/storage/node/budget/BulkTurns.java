package io.vecraft.storage.node.budget;

import io.vecraft.common.Deadline;
import io.vecraft.storage.shard.state.GraphLinker;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicBoolean;

/** Lets a node build one graph at a time, to bound the memory. Thread-safe. */
public final class BulkTurns {
  private static final long STEP_MILLIS = 5_000;

  private final AtomicBoolean hasWaited = new AtomicBoolean();
  private volatile Deadline splitSteps = Deadline.afterMillis(0);

  /** The graph that had the last turn. It is weak, because its replica may go. Guarded by this. */
  private WeakReference<GraphLinker> last = new WeakReference<>(null);

  synchronized boolean take(GraphLinker linker) {
    GraphLinker other = last.get();
    if (other != null && other.isAdvancing()) {
      return false;
    }
    linker.beginBuild();
    last = new WeakReference<>(linker);
    return true;
  }

  /** Notes that a split has copied some rows. */
  public void noteSplitStep() {
    splitSteps = Deadline.afterMillis(STEP_MILLIS);
  }

  /** Whether a split has copied rows in the last seconds. */
  public boolean isSplitCopying() {
    return !splitSteps.passed();
  }

  void noteWaiting() {
    hasWaited.set(true);
  }

  /** Whether a graph has waited for its build since the last call. */
  public boolean takeWaiting() {
    return hasWaited.getAndSet(false);
  }
}
