package io.vecraft.index.filter;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vecraft.index.filter.Elements.Element;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tests of one element of a field, which is given with the metadata that it lies in. */
final class ElementTests {
  static final ObjectMapper MAPPER = new ObjectMapper(FieldWalker.JSON.copy());

  private ElementTests() {}

  /** The element is a point in the area. */
  static BiPredicate<byte[], Element> within(GeoArea area) {
    Predicate<GeoPoint> inside = area.compile();
    return (metadata, element) -> place(metadata, element).filter(inside).isPresent();
  }

  /** The element is an object that matches as if it were a record. */
  static BiPredicate<byte[], Element> asRecord(FilterMatcher matcher) {
    return (metadata, element) ->
        element.isObject()
            && matcher.matches(Arrays.copyOfRange(metadata, element.from(), element.to()));
  }

  /** A record matches that has only this element as the value of the field. */
  static BiPredicate<byte[], Element> asValue(FilterMatcher matcher, FieldPath field) {
    byte[] before =
        field.keys().stream()
            .map(key ->
                "{\"" + new String(JsonStringEncoder.getInstance().quoteAsString(key)) + "\":")
            .collect(Collectors.joining())
            .getBytes(StandardCharsets.UTF_8);
    byte[] after = "}".repeat(field.keys().size()).getBytes(StandardCharsets.UTF_8);
    return (metadata, element) -> {
      int length = element.to() - element.from();
      byte[] record = new byte[before.length + length + after.length];
      ByteBuffer.wrap(record).put(before).put(metadata, element.from(), length).put(after);
      return matcher.matches(record);
    };
  }

  static Optional<GeoPoint> place(byte[] metadata, Elements.Element element) {
    try {
      return element.isObject()
          ? GeoPoint.of(MAPPER.readTree(metadata, element.from(), element.to() - element.from()))
          : Optional.empty();
    } catch (IOException e) {
      throw new IllegalArgumentException("metadata is not JSON", e);
    }
  }
}
