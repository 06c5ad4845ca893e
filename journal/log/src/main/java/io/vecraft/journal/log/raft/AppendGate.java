package io.vecraft.journal.log.raft;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.server.RaftServer;

/**
 * Lets a leader's entries into a follower's log, one request at a time.
 *
 * <p>A leader whose stream broke sends entries again on a new one. Ratis 3.3.0 acknowledges those
 * that its log has at once, also while they are not flushed, and fails if two streams append at the
 * same time. So repeated entries are refused until the log is flushed; the leader tries again.
 */
final class AppendGate {
  private final RaftServer.Division division;
  private final BooleanSupplier truncating;
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * A gate for one replica.
   *
   * @param truncating whether the log's flush index may still count entries that were replaced
   */
  AppendGate(RaftServer.Division division, BooleanSupplier truncating) {
    this.division = division;
    this.truncating = truncating;
  }

  /**
   * Runs {@code append}, unless it repeats entries too early.
   *
   * @param firstIndex of the entries
   * @param append has put them into the log when it returns, flushed or not
   * @return whether it ran
   */
  boolean pass(long firstIndex, Runnable append) {
    lock.lock();
    try {
      long last = division.getRaftLog().getNextIndex() - 1;
      if (firstIndex <= last && !isFlushed(last)) {
        return false;
      }
      append.run();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Runs {@code heartbeat} without waiting for an append.
   *
   * @param heartbeat receives true only if the log is flushed up to {@code index}; nothing is
   *     appended or replaced then until it returns
   */
  void passHeartbeat(long index, Consumer<Boolean> heartbeat) {
    if (!lock.tryLock()) {
      heartbeat.accept(false);
      return;
    }
    try {
      heartbeat.accept(isFlushed(index));
    } finally {
      lock.unlock();
    }
  }

  /** The follower's commit index. */
  long committed() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  private boolean isFlushed(long index) {
    return !truncating.getAsBoolean() && division.getRaftLog().getFlushIndex() >= index;
  }
}
