package io.vecraft.edge.body;

import io.vecraft.coordinator.request.Ack;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.ReadParams;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.limits.Limit;
import io.vecraft.proto.api.ConsistencyLevel;

/** Reads the values that several gRPC requests have. */
public final class MessageValues {
  private MessageValues() {}

  /** A collection's name; empty is the default one. */
  public static String collection(String name, Checks checks, String field) {
    return name.isEmpty() ? Checks.DEFAULT_COLLECTION : checks.collection(name, field);
  }

  /** The size of a page; 0 is the default one. */
  public static int limit(int limit, Checks checks) {
    return limit == 0 ? Checks.DEFAULT_LIMIT : checks.positive(Limit.PAGE, limit, "limit");
  }

  /** A packed list, copied once. */
  static float[] floats(int n, FloatAt at) {
    float[] values = new float[n];
    for (int i = 0; i < n; i++) {
      values[i] = at.get(i);
    }
    return values;
  }

  /** Reads one element of a list without boxing it. */
  @FunctionalInterface
  interface FloatAt {
    float get(int position);
  }

  /** A stamp; 0 stands for none. */
  public static long stamp(long value, String field) {
    if (value < 0) {
      throw Checks.invalid(Long.toUnsignedString(value) + " is not a stamp of 63 bits", field);
    }
    return value;
  }

  public static Ack ack(io.vecraft.proto.api.Ack ack) {
    return switch (ack) {
      case JOURNAL -> Ack.JOURNAL;
      case APPLIED -> Ack.APPLIED;
      case UNRECOGNIZED -> throw Checks.invalid("ack is JOURNAL or APPLIED", "ack");
    };
  }

  public static void level(ConsistencyLevel level, ReadParams read) {
    switch (level) {
      // Not told from a level that was not set: then the header may name one.
      case EVENTUAL -> {}
      case BOUNDED_STALENESS -> read.level(io.vecraft.coordinator.read.ConsistencyLevel.BOUNDED);
      case READ_YOUR_WRITES ->
          read.level(io.vecraft.coordinator.read.ConsistencyLevel.READ_YOUR_WRITES);
      case STRONG -> read.level(io.vecraft.coordinator.read.ConsistencyLevel.STRONG);
      case UNRECOGNIZED -> throw Checks.invalid("unknown consistency level", "consistency_level");
    }
  }

  public static void staleness(long ms, ReadParams read) {
    if (ms < 0 || ms > ReadParams.MAX_STALENESS_MS) {
      throw Checks.invalid(ms + " is not in 0.." + ReadParams.MAX_STALENESS_MS, "max_staleness_ms");
    }
    if (ms > 0) {
      read.maxStalenessMs(ms);
    }
  }

  /** The moment of a read of the past. */
  public static long asOf(long value) {
    return StampText.moment(stamp(value, "as_of"), "as_of");
  }
}
