package io.vecraft.journal.log.raft;

import java.util.concurrent.locks.ReentrantLock;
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
  private final ReentrantLock lock = new ReentrantLock();

  AppendGate(RaftServer.Division division) {
    this.division = division;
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
      var log = division.getRaftLog();
      long last = log.getNextIndex() - 1;
      if (firstIndex <= last && log.getFlushIndex() < last) {
        return false;
      }
      append.run();
      return true;
    } finally {
      lock.unlock();
    }
  }
}
