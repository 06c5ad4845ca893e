package io.vecraft.edge.limits;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.Share;
import java.util.HashMap;
import java.util.Map;

/**
 * One bounded count that callers share. A customer that has a place gets more only while a quarter
 * of the limit stays free, and a caller over all its customers while an eighth does. One that holds
 * less than that has to leave only as much as it holds, so newcomers can use the rest. Safe for
 * concurrent use.
 */
public final class Gate {
  private static final int CUSTOMER_LEAVES_ONE_IN = 4;
  private static final int CALLER_LEAVES_ONE_IN = 8;

  private final long most;
  private final String help;
  private final String source;

  // Guarded by this.
  private final Map<String, Long> byCaller = new HashMap<>();
  private final Map<String, Long> byCustomer = new HashMap<>();
  private long taken;
  private boolean used;

  /**
   * An empty gate.
   *
   * @param help what is counted
   * @param source where the limit comes from
   */
  public Gate(long most, String help, String source) {
    this.most = most;
    this.help = help;
    this.source = source;
  }

  /** Takes {@code n}, or refuses with {@code back_pressure} and takes nothing. */
  public Place enter(Share share, long n) {
    return enter(share, n, /* noticed= */ true);
  }

  /** The same; unless it is noticed, {@link #takeUsed} does not report it. */
  public Place enter(Share share, long n, boolean noticed) {
    var place = new Place(share, noticed);
    place.grow(n);
    return place;
  }

  /** What is taken now. */
  public synchronized long taken() {
    return taken;
  }

  /** Whether anything was taken or given back since the last call. */
  public synchronized boolean takeUsed() {
    boolean was = used;
    used = false;
    return was;
  }

  /** What one request holds. */
  public final class Place implements AutoCloseable {
    private final Share share;
    private final boolean noticed;

    // Guarded by the gate.
    private long size;
    private boolean closed;

    private Place(Share share, boolean noticed) {
      this.share = share;
      this.noticed = noticed;
    }

    /** Takes {@code n} more, as {@link #enter} does; nothing once it is closed. */
    public void grow(long n) {
      synchronized (Gate.this) {
        if (closed || n == 0) {
          return;
        }
        if (n > most - taken) {
          throw refused("over the limit of %d %s (%s)".formatted(most, help, source));
        }
        requireShare(byCustomer.getOrDefault(share.customer(), 0L), n, CUSTOMER_LEAVES_ONE_IN);
        requireShare(byCaller.getOrDefault(share.caller(), 0L), n, CALLER_LEAVES_ONE_IN);
        add(n);
      }
    }

    /** A single place may have the whole limit, or a large request would never be admitted. */
    private void requireShare(long held, long n, int leavesOneIn) {
      long left = most - taken - n;
      if (held > size && left < Math.min(held + n, Math.ceilDiv(most, leavesOneIn))) {
        throw refused(
            "the caller or its tenant holds %d of the %d %s (%s), and the rest is kept for others"
                .formatted(held, most, help, source));
      }
    }

    private void add(long n) {
      size += n;
      taken += n;
      used |= noticed;
      count(byCaller, share.caller(), n);
      count(byCustomer, share.customer(), n);
    }

    /** Gives back what was taken. Idempotent. */
    @Override
    public void close() {
      synchronized (Gate.this) {
        add(-size);
        closed = true;
      }
    }
  }

  private static void count(Map<String, Long> held, String holder, long n) {
    if (n != 0 && !holder.isEmpty()) {
      held.merge(holder, n, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  private static VecraftException refused(String reason) {
    return new VecraftException(ErrorCode.BACK_PRESSURE, reason + "; try again later");
  }
}
