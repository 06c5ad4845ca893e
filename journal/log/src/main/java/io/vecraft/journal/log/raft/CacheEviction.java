package io.vecraft.journal.log.raft;

import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Ends the thread that evicts entries from the cache of a consensus log.
 *
 * <p>Ratis 3.3.0 joins that thread while it holds the lock of the log, which the thread needs for
 * an eviction. So a log that is closed during an eviction never closes. Each new term can cause
 * one, and a node hands over its leadership just before it stops.
 */
final class CacheEviction {
  private CacheEviction() {}

  /** Must be called before the log is closed, and without its lock. */
  static void stop(RaftServer.Division division) {
    try {
      Field field = SegmentedRaftLog.class.getDeclaredField("cacheEviction");
      field.setAccessible(true);
      ((AwaitToRun) field.get(division.getRaftLog())).close();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis evicts in another way", e);
    }
  }
}
