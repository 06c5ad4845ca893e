package io.vecraft.common.load;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The memory that all requests of a process share, in bytes. Safe for concurrent use.
 *
 * <ul>
 *   <li>An eighth is kept for small requests, which so pass beside large ones.
 *   <li>A large request may exceed the rest while it is the only one, as far as the heap has room.
 *   <li>One request at a time may wait for more, and no other becomes large meanwhile. The others
 *       are refused and release theirs, so they never wait for each other.
 *   <li>A customer's further large requests leave a quarter to other customers.
 * </ul>
 */
public final class RequestMemory {
  private static final long SMALL_BYTES = 256 << 10;
  private static final int SMALL_PARTS = 8;
  private static final int CUSTOMER_LEAVES_ONE_IN = 4;
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long LOOK_MS = 100;
  private static final long SHORT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final long limit;
  private final LongPredicate heapHasRoom;
  private volatile long lackedNanos = System.nanoTime() - SHORT_NANOS;

  // Guarded by this.
  private final Map<String, Long> largeByCustomer = new HashMap<>();
  private long small;
  private long large;
  private @Nullable Grant waiting;

  /** What one request has reserved. It changes under the lock of the memory. */
  static final class Grant {
    private volatile long bytes;
    private volatile String customer = "";
    private boolean isLarge;
    private boolean closed;

    long bytes() {
      return bytes;
    }

    String customer() {
      return customer;
    }

    /** Only while it holds nothing. */
    void customer(String customer) {
      assert bytes == 0;
      this.customer = customer;
    }
  }

  RequestMemory(long limit, LongPredicate heapHasRoom) {
    this.limit = limit;
    this.heapHasRoom = heapHasRoom;
  }

  public long limit() {
    return limit;
  }

  /** Whether a request that has come to this total may take so many further bytes. */
  boolean isPossible(long total, long more) {
    return total <= limit || heapHasRoom.test(more);
  }

  public synchronized long reserved() {
    return small + large;
  }

  /** Whether a request has lacked memory a moment ago. */
  public boolean isShort() {
    return System.nanoTime() - lackedNanos < SHORT_NANOS;
  }

  /** Raises a grant to so many bytes, if they are free. */
  synchronized boolean tryRaise(Grant grant, long bytes) {
    if (grant.closed || bytes <= grant.bytes) {
      return true;
    }
    if (!grant.isLarge
        && bytes <= SMALL_BYTES
        && small - grant.bytes + bytes <= limit / SMALL_PARTS) {
      set(grant, bytes, false);
    } else if (fitsAsLarge(grant, bytes)) {
      set(grant, bytes, true);
    } else {
      lackedNanos = System.nanoTime();
      return false;
    }
    return true;
  }

  private boolean fitsAsLarge(Grant grant, long bytes) {
    if (!grant.isLarge && waiting != null && !waiting.equals(grant)) {
      return false;
    }
    long own = grant.isLarge ? grant.bytes : 0;
    long room = limit - limit / SMALL_PARTS;
    if (largeByCustomer.getOrDefault(grant.customer, 0L) > own) {
      room -= room / CUSTOMER_LEAVES_ONE_IN;
    }
    return large == own || large - own + bytes <= room;
  }

  /** As {@link #tryRaise}, but waits for a while unless another request does. */
  synchronized boolean raise(Grant grant, long bytes, BooleanSupplier givesUp) {
    if (tryRaise(grant, bytes)) {
      return true;
    }
    if (waiting != null) {
      return false;
    }
    waiting = grant;
    try {
      long ends = System.nanoTime() + WAIT_NANOS;
      while (System.nanoTime() - ends < 0 && !givesUp.getAsBoolean()) {
        wait(LOOK_MS);
        if (tryRaise(grant, bytes)) {
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      waiting = null;
    }
    return false;
  }

  /** Sets a grant without a check: to less, or to memory that cannot be refused any more. */
  synchronized void force(Grant grant, long bytes) {
    if (!grant.closed) {
      set(grant, bytes, bytes > SMALL_BYTES);
    }
  }

  /** Releases a grant for good. */
  synchronized void close(Grant grant) {
    force(grant, 0);
    grant.closed = true;
  }

  private void set(Grant grant, long bytes, boolean isLarge) {
    boolean releases = bytes < grant.bytes;
    count(grant, -grant.bytes);
    grant.bytes = bytes;
    grant.isLarge = isLarge;
    count(grant, bytes);
    assert small >= 0 && large >= 0;
    if (releases && waiting != null) {
      notifyAll();
    }
  }

  private void count(Grant grant, long change) {
    if (!grant.isLarge) {
      small += change;
      return;
    }
    large += change;
    if (!grant.customer.isEmpty()) {
      largeByCustomer.merge(grant.customer, change, (a, b) -> a + b == 0 ? null : a + b);
    }
  }
}
