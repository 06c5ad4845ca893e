package io.vecraft.index.filter;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the elements of a field of metadata as numbers. An element of another type is NaN; null is
 * no element.
 */
public final class Quantities {
  private Quantities() {}

  /** A reader of numbers. */
  public static Function<byte[], List<Double>> numbers(FieldPath field) {
    return scalars(field, false);
  }

  /** A reader of times, as seconds since 1970. */
  public static Function<byte[], List<Double>> times(FieldPath field) {
    return scalars(field, true);
  }

  /** A reader of places, as meters from the origin. */
  public static Function<byte[], List<Double>> meters(FieldPath field, GeoPoint origin) {
    return metadata -> {
      var values = new ArrayList<Double>(1);
      PathWalk.Visitor measure =
          parser -> {
            JsonNode value = ElementTests.MAPPER.readTree(parser);
            if (!value.isNull()) {
              for (JsonNode element : value.isArray() ? value : List.of(value)) {
                values.add(GeoPoint.of(element).map(origin::metersTo).orElse(Double.NaN));
              }
            }
          };
      new PathWalk(field, measure).walk(metadata);
      return values;
    };
  }

  /** Since 1970. */
  public static double seconds(Instant time) {
    return time.getEpochSecond() + time.getNano() / 1e9;
  }

  private static Function<byte[], List<Double>> scalars(FieldPath field, boolean times) {
    var walker = new FieldWalker(List.of(field));
    return metadata -> {
      var values = new ArrayList<Double>(1);
      walker.walk(metadata, new Collector(values, times));
      return values;
    };
  }

  private record Collector(List<Double> values, boolean times) implements FieldWalker.Sink {
    @Override
    public void present(int slot) {
      // Its values follow.
    }

    @Override
    public void text(int slot, String value) {
      values.add(
          times ? StoredTime.parse(value).map(Quantities::seconds).orElse(Double.NaN) : Double.NaN);
    }

    @Override
    public void integer(int slot, long value) {
      values.add(times ? Double.NaN : (double) value);
    }

    @Override
    public void decimal(int slot, String text) {
      values.add(times ? Double.NaN : Double.parseDouble(text));
    }

    @Override
    public void bool(int slot, boolean value) {
      other(slot);
    }

    @Override
    public void other(int slot) {
      values.add(Double.NaN);
    }
  }
}
