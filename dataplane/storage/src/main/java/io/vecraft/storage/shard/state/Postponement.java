package io.vecraft.storage.shard.state;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether a graph that is behind its writes leaves them for one bulk build.
 *
 * <ul>
 *   <li>It begins to postpone while vectors stream in and no client searches.
 *   <li>It ends when the stream pauses, or slows down to a rate that inserts follow. During a split
 *       the pause must be longer, because the children would not use the graph.
 *   <li>If searches scan the waiting vectors for more than a tenth of the time, it ends too, and
 *       does not begin again for ten minutes.
 * </ul>
 *
 * <p>Times are those of {@link System#nanoTime}. Thread-safe.
 */
final class Postponement {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long BAN_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A build that begins too early wastes time in proportion to its vectors, so the pause grows. */
  private static final long PAUSE_NANOS_MIN = SECOND / 4;

  private static final long PAUSE_NANOS_PER_VECTOR = 2_000;
  private static final long PAUSE_NANOS_MAX = 10 * SECOND;

  /** A split that has not advanced for so long no longer delays a build. */
  private static final long SPLIT_NANOS = 45 * SECOND;

  /** Scans may take one of so many parts of the time, and a second more, as a few probes do. */
  private static final int SCAN_PARTS = 10;

  private volatile boolean isOn;
  private volatile long bannedUntil;

  // Guarded by this.
  private long pauseMin = PAUSE_NANOS_MIN;
  private int markedSize;
  private long streamsUntil;
  private long scansPaidAt;

  /**
   * @param size the vectors that exist
   */
  Postponement(int size, long now) {
    this.markedSize = size;
    this.streamsUntil = now;
    this.bannedUntil = now;
    this.scansPaidAt = now;
  }

  /**
   * Notes how many vectors exist and wait.
   *
   * @param ratePerSecond a stream has at least this rate
   */
  synchronized void observe(int size, int waiting, int ratePerSecond, long now) {
    long pause = Math.min(PAUSE_NANOS_MAX, pauseMin + waiting * PAUSE_NANOS_PER_VECTOR);
    if (waiting == 0) {
      pauseMin = PAUSE_NANOS_MIN;
    }
    if (size - markedSize > ratePerSecond * pause / SECOND) {
      markedSize = size;
      streamsUntil = now + pause;
    }
  }

  /**
   * Returns whether to postpone now.
   *
   * @param isPossible whether the graph is behind, and could be built after more vectors
   */
  synchronized boolean decide(
      boolean isPossible, boolean isSearched, boolean isDuringSplit, long now) {
    long patience = isDuringSplit ? SPLIT_NANOS : 0;
    isOn = isPossible && now - streamsUntil < patience && !isBanned(now) && (isOn || !isSearched);
    return isOn;
  }

  /** Lets a split count as a stream, because the next split may replace this graph. */
  synchronized void awaitSplit(long now) {
    streamsUntil = now - streamsUntil > 0 ? now : streamsUntil;
  }

  /** Lets the scans so far not end the postponing, because a split ends sooner than a build. */
  synchronized void forgiveScans(long now) {
    bannedUntil = now;
    scansPaidAt = now;
  }

  /** Notes that the stream has continued after a pause, so that only a longer one will end it. */
  synchronized void wasEarly() {
    pauseMin = Math.min(PAUSE_NANOS_MAX, 2 * pauseMin + SECOND);
  }

  /** Notes a scan of the waiting vectors. One alone never ends the postponing, however long. */
  synchronized void scanned(long began, long ended) {
    long owed = Math.max(0, scansPaidAt - began);
    if (owed > SCAN_PARTS * SECOND) {
      bannedUntil = ended + BAN_NANOS;
    }
    scansPaidAt = began + Math.min(BAN_NANOS, owed + SCAN_PARTS * (ended - began));
  }

  boolean isOn() {
    return isOn;
  }

  /** Whether searches have lately ended it, so that writes must wait for the graph. */
  boolean isBanned(long now) {
    return now - bannedUntil < 0;
  }
}
