package io.vecraft.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Multiplies the score of a record by {@code 1 + weight * signal}. The signal is 0 to 1, and 0
 * without a fitting value.
 *
 * <pre>{@code
 * Search.text("boots").boost(Boost.recent("added", Duration.ofDays(30)).weight(0.5))
 * }</pre>
 */
public final class Boost {
  private final Map<String, @Nullable Object> json;

  private Boost(Map<String, ?> json) {
    this.json = Fields.copy(json);
  }

  /** Prefers times near now. The signal halves with each {@code half}. */
  public static Boost recent(String field, Duration half) {
    return new Boost(
        Map.of("field", field, "half", withUnit(half.getSeconds() + half.getNano() / 1e9, "s")));
  }

  /** Prefers times near this one. */
  public static Boost near(String field, Instant time, Duration half) {
    return recent(field, half).with("near", time);
  }

  /** Prefers numbers near this one. */
  public static Boost near(String field, double number, double half) {
    return larger(field, half).with("near", number);
  }

  /** Prefers places near this one. */
  public static Boost nearPlace(String field, double lat, double lon, double halfMeters) {
    return new Boost(
        Map.of(
            "field",
            field,
            "near",
            Map.of("lat", lat, "lon", lon),
            "half",
            withUnit(halfMeters, "m")));
  }

  /** Prefers larger numbers, with the signal {@code x / (x + half)}. */
  public static Boost larger(String field, double half) {
    return new Boost(Map.of("field", field, "half", half));
  }

  /** Prefers the records that match. */
  public static Boost matching(Filter filter) {
    return new Boost(Map.of("filters", filter));
  }

  /** A copy with a weight above -1; 1 without it. A negative one demotes. */
  public Boost weight(double weight) {
    return with("weight", weight);
  }

  private Boost with(String name, Object value) {
    return new Boost(Fields.with(json, name, value));
  }

  private static String withUnit(double number, String unit) {
    return String.format(Locale.ROOT, "%f%s", number, unit);
  }

  static List<?> json(Boost... boosts) {
    return Stream.of(boosts).map(boost -> boost.json).toList();
  }
}
