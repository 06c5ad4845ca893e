package io.vecraft.edge.limits;

/** A limit that a flag sets: a {@link Limit} of the edge, or one of the parts behind it. */
public interface ConfigurableLimit {
  /** What the constant of a limit declares. */
  record Definition(String flag, long byDefault, long min, long max, String help) {}

  Definition definition();

  /** The name of the flag, without dashes in front. */
  default String flag() {
    return definition().flag();
  }

  /** The value when nothing is configured. */
  default long byDefault() {
    return definition().byDefault();
  }

  /** The smallest value that may be configured. */
  default long min() {
    return definition().min();
  }

  /** The largest value that may be configured. */
  default long max() {
    return definition().max();
  }

  /** What is counted, for help texts and errors. */
  default String help() {
    return definition().help();
  }

  /**
   * Returns a value that may be configured.
   *
   * @throws IllegalArgumentException when it is outside of the range
   */
  default long requireInRange(long value) {
    if (value < min() || value > max()) {
      throw new IllegalArgumentException(
          "--%s %d is not in %d..%d".formatted(flag(), value, min(), max()));
    }
    return value;
  }
}
