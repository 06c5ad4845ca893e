package io.vecraft.client;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which records a call is about, by their metadata.
 *
 * <pre>{@code
 * Filter.and(Filter.eq("category", "documents"), Filter.gte("year", 2020))
 * Filter.of("category = 'documents' AND year >= 2020")
 * }</pre>
 *
 * <p>Values may be texts, numbers, booleans and times of {@code java.time}, which compare as times.
 * A field is a path: {@code a.b} is the key {@code b} in the object {@code a}, and {@link #path}
 * names keys that have dots themselves. {@code a\[].b} looks into each element of the array {@code
 * a}, and {@code a\[0]} is its first.
 */
public final class Filter {
  /** Matches every record. */
  public static final Filter ALL = new Filter(Map.of());

  private final Object json;

  private Filter(Object json) {
    this.json = json;
  }

  /**
   * The SQL-like text form. Put values of your users into the other forms, which need no quotes.
   */
  public static Filter of(String text) {
    return new Filter(text);
  }

  /** The object form, such as {@code Map.of("year", Map.of("$gte", 2020))}. */
  public static Filter of(Map<String, ?> conditions) {
    return new Filter(conditions);
  }

  /** The field has the value, or is an array that contains it. */
  public static Filter eq(String field, Object value) {
    return condition(field, "$eq", value);
  }

  /** The field has another value or none. */
  public static Filter ne(String field, Object value) {
    return condition(field, "$ne", value);
  }

  /** The field is greater than the value. */
  public static Filter gt(String field, Object value) {
    return condition(field, "$gt", value);
  }

  /** The field is greater than or equal to the value. */
  public static Filter gte(String field, Object value) {
    return condition(field, "$gte", value);
  }

  /** The field is less than the value. */
  public static Filter lt(String field, Object value) {
    return condition(field, "$lt", value);
  }

  /** The field is less than or equal to the value. */
  public static Filter lte(String field, Object value) {
    return condition(field, "$lte", value);
  }

  /** The field has one of the values. */
  public static Filter in(String field, Collection<?> values) {
    return condition(field, "$in", Fields.list(values));
  }

  /** The field has none of the values. */
  public static Filter notIn(String field, Collection<?> values) {
    return condition(field, "$nin", Fields.list(values));
  }

  /** The field is present and not null. */
  public static Filter exists(String field) {
    return condition(field, "$exists", true);
  }

  /** The field has a value that is none of these; unlike {@link #notIn}, it must have one. */
  public static Filter except(String field, Collection<?> values) {
    return condition(field, "$except", Fields.list(values));
  }

  /** The field is missing, null or an empty array. */
  public static Filter isEmpty(String field) {
    return condition(field, "$empty", true);
  }

  /** The field is present and null, or an array that has a null. */
  public static Filter isNull(String field) {
    return condition(field, "$null", true);
  }

  /** The field has from {@code least} to {@code most} elements; a missing one has none. */
  public static Filter size(String field, int least, int most) {
    return condition(field, "$size", Map.of("$gte", least, "$lte", most));
  }

  /** The field has all of the words, in any order. */
  public static Filter text(String field, String words) {
    return condition(field, "$text", words);
  }

  /** The field has any of the words. */
  public static Filter textAny(String field, String words) {
    return condition(field, "$text_any", words);
  }

  /** The field has the words next to each other, in their order. */
  public static Filter phrase(String field, String words) {
    return condition(field, "$phrase", words);
  }

  /**
   * As {@link #text}, with the options of a tokenizer in place of the field's analysis, such as
   * {@code Map.of("split", "prefix")}.
   */
  public static Filter text(String field, String words, Map<String, ?> tokenizer) {
    return tokens(field, "$text", words, tokenizer);
  }

  /** As {@link #textAny}, with the options of a tokenizer. */
  public static Filter textAny(String field, String words, Map<String, ?> tokenizer) {
    return tokens(field, "$text_any", words, tokenizer);
  }

  /** As {@link #phrase}, with the options of a tokenizer. */
  public static Filter phrase(String field, String words, Map<String, ?> tokenizer) {
    return tokens(field, "$phrase", words, tokenizer);
  }

  private static Filter tokens(
      String field, String operator, String words, Map<String, ?> tokenizer) {
    return condition(field, operator, Fields.with(Fields.copy(tokenizer), "words", words));
  }

  /** The field begins with the text, in the same case. */
  public static Filter prefix(String field, String text) {
    return condition(field, "$prefix", text);
  }

  /** The field contains the text, in the same case. */
  public static Filter contains(String field, String text) {
    return condition(field, "$contains", text);
  }

  /**
   * The field fits a pattern: {@code %} is any text, {@code _} one character; {@code \} escapes.
   */
  public static Filter like(String field, String pattern) {
    return condition(field, "$like", pattern);
  }

  /** One object in the field matches the whole filter, which names the keys of that object. */
  public static Filter elemMatch(String field, Filter filter) {
    return condition(field, "$elem_match", filter.object());
  }

  /**
   * The field is a point in a box. With {@code west} above {@code east} it crosses the date line.
   */
  public static Filter withinBox(
      String field, double south, double west, double north, double east) {
    return condition(
        field,
        "$geo",
        Map.of("box", Map.of("south", south, "west", west, "north", north, "east", east)));
  }

  /** The field is a point within a distance of the center. */
  public static Filter withinRadius(String field, Point center, double meters) {
    return condition(field, "$geo", Map.of("center", center.json(), "radius_m", meters));
  }

  /** The field is a point in a polygon. */
  public static Filter withinPolygon(String field, List<Point> corners) {
    return withinPolygon(field, corners, List.of());
  }

  /** The field is a point in a polygon, and in none of its holes. */
  public static Filter withinPolygon(String field, List<Point> corners, List<List<Point>> holes) {
    return condition(
        field,
        "$geo",
        Map.of("polygon", ring(corners), "holes", holes.stream().map(Filter::ring).toList()));
  }

  /** A place on the earth, in degrees. */
  public record Point(double lat, double lon) {
    private Map<String, Double> json() {
      return Map.of("lat", lat, "lon", lon);
    }
  }

  private static List<Map<String, Double>> ring(List<Point> corners) {
    return corners.stream().map(Point::json).toList();
  }

  /** The record has one of the ids. */
  public static Filter ids(Collection<String> ids) {
    return new Filter(Map.of("$ids", Fields.list(ids)));
  }

  /** The record has the default vector. */
  public static Filter hasVector() {
    return new Filter(Map.of("$has_vector", true));
  }

  /** The record has the vector of that name. */
  public static Filter hasVector(String name) {
    return new Filter(Map.of("$has_vector", name));
  }

  /** At least {@code count} of the filters match; none of them is in the text form. */
  public static Filter atLeast(int count, Filter... filters) {
    List<Object> parts = Arrays.stream(filters).map(Filter::object).toList();
    return new Filter(Map.of("$at_least", Map.of("n", count, "of", parts)));
  }

  /** All of the filters match; none of them is in the text form. */
  public static Filter and(Filter... filters) {
    return combined("$and", filters);
  }

  /** At least one of the filters matches; none of them is in the text form. */
  public static Filter or(Filter... filters) {
    return combined("$or", filters);
  }

  /** The filter, which is not in the text form, does not match. */
  public static Filter not(Filter filter) {
    return new Filter(Map.of("$not", filter.object()));
  }

  /**
   * The path of a field by its keys, each of which may be any text: {@code path("a.b", "c")} is the
   * key {@code c} in the object {@code a.b}.
   */
  public static String path(String... keys) {
    return Arrays.stream(keys)
        .map(key -> {
          String escaped = key.replace("\\", "\\\\").replace(".", "\\.");
          return escaped.isEmpty() ? "\\e" : escaped;
        })
        .collect(Collectors.joining("."))
        .replaceFirst("^\\$", "\\\\\\$");
  }

  private static Filter condition(String field, String operator, @Nullable Object value) {
    return new Filter(Map.of(field, Map.of(operator, value)));
  }

  private static Filter combined(String operator, Filter... filters) {
    return new Filter(Map.of(operator, Arrays.stream(filters).map(Filter::object).toList()));
  }

  private Object object() {
    if (json instanceof String) {
      throw Failure.invalid(
          "filters", "a filter of text cannot be combined: write AND, OR and NOT into the text");
    }
    return json;
  }

  /** A text, or an object whose values may be times. */
  Object json() {
    return json;
  }

  @Override
  public String toString() {
    return json.toString();
  }
}
