package io.vecraft.common.load;

import java.util.List;

/**
 * What is known of a request's work before it begins.
 *
 * @param least the weight that its form shows
 * @param kind is equal for requests that probably take alike; empty if the form says all
 */
public record Cost(Weight least, List<Object> kind) {
  /** Work that its form bounds, whatever the data. */
  public static final Cost SMALL = new Cost(Weight.LIGHT, List.of());

  /** A read of more records is not {@link #SMALL}. */
  public static final int SMALL_RECORDS = 100;

  private static final int LIGHT_RECORDS = 2_000;

  /** A record with its vector takes as long to send as so many without one. */
  private static final int VECTOR_FACTOR = 10;

  /** Requests of one weight wait only for each other. */
  public enum Weight {
    /** Milliseconds. */
    LIGHT,
    /** Up to a second. */
    HEAVY,
    LONG
  }

  public static Cost of(Weight least, Object... kind) {
    return new Cost(least, List.of(kind));
  }

  /** That of a read with up to so many records in its answer. */
  public static Cost ofRecords(long records, boolean vectors, Object... kind) {
    long size = vectors ? VECTOR_FACTOR * records : records;
    return of(
        size > LIGHT_RECORDS ? Weight.HEAVY : Weight.LIGHT,
        List.of(kind),
        Long.highestOneBit(records),
        vectors);
  }

  boolean isKnown() {
    return kind.isEmpty();
  }
}
