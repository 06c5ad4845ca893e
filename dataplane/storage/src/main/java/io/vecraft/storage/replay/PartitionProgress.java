package io.vecraft.storage.replay;

import io.vecraft.common.Idleness;
import io.vecraft.journal.api.JournalApi;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.GetOffsetResponse;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.TailRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the partitions of the journal go, as a storage node is told by one tail of each: so the
 * replays pull only what has something, and only where their own closed stamp does not do. Between
 * processes each pull is a call.
 *
 * <p>What is told of a partition never ceases to be true, so that it may come late and in any
 * order, and from a node that is behind. Safe for concurrent use.
 */
public final class PartitionProgress implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionProgress.class);

  private final JournalApi journal;
  private final Idleness idleness;
  private final Map<Integer, Told> told = new ConcurrentHashMap<>();
  private final Set<Reader> readers = new CopyOnWriteArraySet<>();
  private final LongAdder pulledBytes = new LongAdder();

  // Guarded by this.
  private final Map<Integer, JournalApi.Subscription> tails = new HashMap<>();
  private boolean closed;

  /** News of a journal, which stays the caller's. Nothing is followed before a reader starts. */
  public PartitionProgress(JournalApi journal, Idleness idleness) {
    this.journal = journal;
    this.idleness = idleness;
  }

  /**
   * Two facts about a partition.
   *
   * @param lastOffset the partition goes at least that far
   * @param nextOffset together with {@code closed}: records up to that stamp lie below this offset
   * @param closed a closed stamp
   */
  record Told(long lastOffset, long nextOffset, long closed) {
    static final Told NOTHING = new Told(0, 0, 0);

    static Told of(PullResponse response) {
      return new Told(
          response.getLastOffset(), response.getNextOffset(), response.getClosedStamp());
    }

    Told and(Told newer) {
      Told further = newer.closed >= closed ? newer : this;
      return new Told(Math.max(lastOffset, newer.lastOffset), further.nextOffset, further.closed);
    }

    boolean has(long offset) {
      return lastOffset >= offset;
    }

    long closedBelow(long next) {
      return nextOffset <= next ? closed : 0;
    }
  }

  /**
   * A reader that waits for these partitions to advance.
   *
   * @param closes whether it closes them itself when it is notified of a record
   */
  Reader reader(Collection<Integer> partitions, boolean closes) {
    return new Reader(List.copyOf(partitions), closes);
  }

  /** A tail of the partition, which stays until the end: replays come and go. */
  private synchronized void tail(int partition) {
    if (closed || tails.containsKey(partition)) {
      return;
    }
    var request = TailRequest.newBuilder().setPartition(partition).setPositionsOnly(true).build();
    tails.put(
        partition,
        journal.tail(
            request,
            new JournalApi.TailListener() {
              @Override
              public void onRecords(PullResponse batch) {
                boolean records = !has(partition, batch.getLastOffset());
                learn(partition, batch);
                for (Reader reader : readers) {
                  if (reader.partitions.contains(partition)) {
                    reader.moved(partition, records);
                  }
                }
              }

              @Override
              public void onEnd(Throwable cause) {
                if (!(cause instanceof CancellationException)) {
                  LOG.info("tail of partition {} ended: {}", partition, cause.toString());
                }
              }
            }));
  }

  /** Takes note of what a pull has answered. */
  void pulled(int partition, PullResponse response) {
    response.getRecordsList().forEach(record -> pulledBytes.add(record.getSerializedSize()));
    learn(partition, response);
  }

  /** The size of all records that replays have pulled. */
  public long pulledBytes() {
    return pulledBytes.sum();
  }

  private void learn(int partition, PullResponse response) {
    told.merge(partition, Told.of(response), Told::and);
  }

  /** Takes note of a position that was asked for. */
  void learn(int partition, GetOffsetResponse position) {
    long last = position.getOffset();
    told.merge(partition, new Told(last, last + 1, position.getClosedStamp()), Told::and);
  }

  /** Whether the partition is known to have the record with this offset. */
  boolean has(int partition, long offset) {
    return told.getOrDefault(partition, Told.NOTHING).has(offset);
  }

  /** A closed stamp that holds for who has all records below an offset; 0 if none is known. */
  long closedBelow(int partition, long nextOffset) {
    return told.getOrDefault(partition, Told.NOTHING).closedBelow(nextOffset);
  }

  /** The newest of what is known of a partition. */
  Told position(int partition) {
    return told.getOrDefault(partition, Told.NOTHING);
  }

  /** Ends the tails. */
  @Override
  public void close() {
    List<JournalApi.Subscription> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(tails.values());
      tails.clear();
    }
    open.forEach(JournalApi.Subscription::close);
  }

  /** One that waits. Safe for concurrent use. */
  final class Reader implements AutoCloseable {
    private final List<Integer> partitions;
    private final boolean closes;
    private final ReentrantLock lock = new ReentrantLock();
    private final Runnable wake = this::wake;
    private final Condition come = lock.newCondition();
    private volatile boolean dozes;
    private boolean any; // guarded by lock
    private long closed; // guarded by lock; the common closed stamp at the last wake-up
    private long awaited; // guarded by lock; the stamp of the last write that has woken it

    private Reader(List<Integer> partitions, boolean closes) {
      this.partitions = partitions;
      this.closes = closes;
    }

    /** Has it told of from now on; what is known already are news to it. */
    void start() {
      readers.add(this);
      partitions.forEach(PartitionProgress.this::tail);
      wake();
    }

    /**
     * Wakes it if there is something to apply: a record, or a larger stamp up to which all its
     * partitions are closed. One partition that closes ahead of the others changes nothing. Writes
     * that follow one which still waits for that stamp are pulled together when it comes.
     */
    private void moved(int partition, boolean records) {
      if (dozes && !(records && partition == Partitions.SYSTEM)) {
        return;
      }
      if (!records && idleness.isIdle()) {
        // Each turn closes the partitions again, so the replays would keep each other awake.
        return;
      }
      long common = Long.MAX_VALUE;
      for (int one : partitions) {
        common = Math.min(common, position(one).closed());
      }
      lock.lock();
      try {
        boolean write = records && partition >= Partitions.FIRST_DATA && !closes;
        if (common <= closed && (!records || (write && awaited > closed))) {
          return;
        }
        awaited = write ? position(partition).closed() : awaited;
        closed = Math.max(closed, common);
      } finally {
        lock.unlock();
      }
      wake();
    }

    void ignoreClosingsUpTo(long stamp) {
      lock.lock();
      try {
        closed = Math.max(closed, stamp);
      } finally {
        lock.unlock();
      }
    }

    /** While it dozes, only the records of SYSTEM wake it. */
    void doze(boolean dozes) {
      boolean dozed = this.dozes;
      this.dozes = dozes;
      if (dozed && !dozes) {
        // It may have missed a notification since its last pull.
        wake();
      }
    }

    /** Ends the wait of {@link #await}, the present or the next one. */
    void wake() {
      lock.lock();
      try {
        any = true;
        come.signalAll();
      } finally {
        lock.unlock();
      }
    }

    /** Waits for news, longer than usual on an idle server, and returns whether there are any. */
    boolean await(Duration usual) throws InterruptedException {
      Duration longest = usual.isZero() ? usual : idleness.pause(usual, wake);
      long left = Math.max(TimeUnit.MILLISECONDS.toNanos(1), longest.toNanos());
      lock.lock();
      try {
        while (!any && left > 0) {
          left = come.awaitNanos(left);
        }
        boolean news = any;
        any = false;
        return news;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void close() {
      readers.remove(this);
    }
  }
}
