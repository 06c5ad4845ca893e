package io.vecraft.edge.limits;

import io.vecraft.common.Deadline;
import io.vecraft.common.Idleness;
import io.vecraft.common.load.Admission;
import io.vecraft.common.load.Claim;
import io.vecraft.coordinator.Share;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts of what is going on at the same time, each bounded by its limit; beyond it {@code
 * back_pressure}. Safe for concurrent use.
 */
public final class InFlight {
  private final Gate requests;
  private final Gate embeddings;
  private final Gate bytes;
  private final Gate subscriptions;
  private final Idleness idleness;
  private final long bodyBytesMax;
  private final long stallSeconds;
  private final Admission admission;
  private final LongAdder stalls = new LongAdder();

  public InFlight(Limits limits, Idleness idleness, Admission admission) {
    this.admission = admission;
    this.idleness = idleness;
    long most = limits.get(Limit.IN_FLIGHT_REQUESTS);
    requests = gate(limits, Limit.IN_FLIGHT_REQUESTS);
    embeddings =
        new Gate(
            Math.max(1, most / 2),
            "requests that wait for an embedding service",
            "half of " + Limit.IN_FLIGHT_REQUESTS.flag());
    bytes = gate(limits, Limit.IN_FLIGHT_BYTES);
    subscriptions = gate(limits, Limit.SUBSCRIPTIONS);
    bodyBytesMax = limits.get(Limit.IN_FLIGHT_BYTES);
    // A short limit for tails was never one for other answers.
    stallSeconds =
        Math.ceilDiv(
            Math.max(limits.get(Limit.TAIL_STALL_MS), Limit.TAIL_STALL_MS.byDefault()), 1_000);
  }

  /** The memory and the cores that requests share. */
  public Admission admission() {
    return admission;
  }

  /** For how long a client may take nothing of an answer. */
  public long stallSeconds() {
    return stallSeconds;
  }

  /** A client was cut off because it sent or read too slowly. */
  public void countStall() {
    stalls.increment();
  }

  public long stalls() {
    return stalls.sum();
  }

  /**
   * Counts a request until its place is closed, and wakes a server that rests.
   *
   * @param polled whether it belongs to monitoring, which does not make the server busy
   */
  public Gate.Place begin(Share share, boolean polled) {
    idleness.noticeWork();
    return requests.enter(share, 1, !polled);
  }

  /** Requests that have begun and not ended. */
  public Gate requests() {
    return requests;
  }

  /**
   * Requests that wait for an embedding service: at most half of all, so that a service that stalls
   * leaves room for requests that do not need it.
   */
  public Gate embeddings() {
    return embeddings;
  }

  /** The body of a request, of which nothing has arrived yet. */
  public HeldBody body(Share share, Claim claim, Deadline deadline) {
    return new HeldBody(claim, deadline, bytes.enter(share, 0), bodyBytesMax);
  }

  /** Bytes of request bodies that are held. */
  public long bodyBytes() {
    return bytes.taken();
  }

  /** Tails and watches. */
  public Gate subscriptions() {
    return subscriptions;
  }

  private static Gate gate(Limits limits, Limit limit) {
    return new Gate(limits.get(limit), limit.help(), limit.flag());
  }
}
