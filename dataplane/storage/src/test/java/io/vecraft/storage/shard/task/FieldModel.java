package io.vecraft.storage.shard.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.index.filter.Filter.Value;
import java.awt.geom.Path2D;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the documentation says about filters and values, over JSON trees. It shares no parser,
 * matcher, analysis or order with the product.
 *
 * @param declared whether the field {@code t} is declared datetime
 */
record FieldModel(boolean declared) {
  /** The texts that are times. */
  static final Map<String, Instant> TIMES =
      Map.of(
          "2026-01-31T12:00:00Z", Instant.parse("2026-01-31T12:00:00Z"),
          "2026-01-31T13:00:00+01:00", Instant.parse("2026-01-31T12:00:00Z"),
          "2026-01-31T12:00:00.0000005Z", Instant.parse("2026-01-31T12:00:00.0000005Z"),
          "2026-01-31T12:00:00.0000007Z", Instant.parse("2026-01-31T12:00:00.0000007Z"),
          "2026-02-01T01:00:00+09:00", Instant.parse("2026-01-31T16:00:00Z"),
          "2026-01-31 12:00", Instant.parse("2026-01-31T12:00:00Z"),
          "2026-01-31T12:00:00.5", Instant.parse("2026-01-31T12:00:00.5Z"),
          "2026-01-31T00:30+01:00", Instant.parse("2026-01-30T23:30:00Z"),
          "2026-01-31", Instant.parse("2026-01-31T00:00:00Z"),
          "1969-12-31T23:59:59.5Z", Instant.parse("1969-12-31T23:59:59.5Z"));

  static final Comparator<String> TEXTS =
      (a, b) -> Arrays.compare(a.codePoints().toArray(), b.codePoints().toArray());

  static final Comparator<Value> ORDER =
      Comparator.<Value, Integer>comparing(value ->
              List.of("Bool", "Num", "Moment", "Text").indexOf(value.getClass().getSimpleName()))
          .thenComparing(value -> value instanceof Value.Bool(boolean bool) && bool)
          .thenComparing(value -> value instanceof Value.Num(var n) ? n : BigDecimal.ZERO)
          .thenComparing(value -> value instanceof Value.Moment(var at) ? at : Instant.EPOCH)
          .thenComparing(value -> value instanceof Value.Text(var text) ? text : "", TEXTS);

  record Stored(String id, JsonNode metadata, boolean hasVector) {}

  boolean matches(JsonNode filter, Stored record) {
    return filter
        .propertyStream()
        .allMatch(entry -> {
          JsonNode operand = entry.getValue();
          Predicate<JsonNode> holds = part -> matches(part, record);
          return switch (entry.getKey()) {
            case "$and" -> operand.valueStream().allMatch(holds);
            case "$or" -> operand.valueStream().anyMatch(holds);
            case "$not" -> !holds.test(operand);
            case "$at_least" ->
                operand.get("of").valueStream().filter(holds).count() >= operand.get("n").asInt();
            case "$ids" -> operand.valueStream().anyMatch(id -> id.asText().equals(record.id));
            case "$has_vector" -> record.hasVector == operand.asBoolean();
            case String path when operand.has("$null") ->
                operand.get("$null").asBoolean()
                    == reached(record.metadata, path)
                        .anyMatch(v -> v.isNull() || elements(v).anyMatch(JsonNode::isNull));
            default ->
                holds(operand, field(record.metadata, entry.getKey()), isTime(entry.getKey()));
          };
        });
  }

  /** The distinct values that facets count and order sorts by. */
  List<Value> values(Stored record, String field) {
    return elements(field(record.metadata, field))
        .flatMap(element -> value(element, isTime(field)).stream())
        .distinct()
        .toList();
  }

  private static Optional<Value> value(JsonNode json, boolean time) {
    return Optional.ofNullable(
        switch (json.getNodeType()) {
          case BOOLEAN -> new Value.Bool(json.booleanValue());
          case NUMBER -> new Value.Num(json.decimalValue());
          case STRING ->
              time && TIMES.containsKey(json.asText())
                  ? new Value.Moment(TIMES.get(json.asText()))
                  : new Value.Text(json.asText());
          default -> null;
        });
  }

  private boolean isTime(String field) {
    return declared && field.equals("t");
  }

  /** The elements of all values of a path as one array; missing if all are null. */
  private static JsonNode field(JsonNode metadata, String path) {
    return reached(metadata, path).allMatch(JsonNode::isNull)
        ? MissingNode.getInstance()
        : JsonNodeFactory.instance
            .arrayNode()
            .addAll(reached(metadata, path).flatMap(FieldModel::elements).toList());
  }

  private static Stream<JsonNode> reached(JsonNode metadata, String path) {
    Stream<JsonNode> values = Stream.of(metadata);
    for (String part : path.split("[.\\\\]", -1)) {
      if (part.equals("[]")) {
        values = values.filter(JsonNode::isArray).flatMap(JsonNode::valueStream);
      } else if (part.startsWith("[")) {
        values = values.map(v -> v.path(Integer.parseInt(part.replaceAll("\\D", ""))));
      } else {
        values = values.map(v -> v.path(part));
      }
    }
    return values.filter(value -> !value.isMissingNode());
  }

  private static Stream<JsonNode> elements(JsonNode field) {
    return field.isArray()
        ? field.valueStream()
        : field.isNull() || field.isMissingNode() ? Stream.empty() : Stream.of(field);
  }

  private static Stream<String> texts(JsonNode field) {
    return elements(field).filter(JsonNode::isTextual).map(JsonNode::asText);
  }

  private boolean holds(JsonNode operators, JsonNode field, boolean time) {
    return operators.propertyStream().allMatch(e -> holds(e.getKey(), e.getValue(), field, time));
  }

  private boolean holds(String operator, JsonNode operand, JsonNode field, boolean time) {
    Predicate<JsonNode> listed =
        element -> operand.valueStream().anyMatch(v -> compares(element, "$eq", v, time));
    String text = operand.asText();
    if (operand.has("words")) {
      return hasTokens(operator, operand, field);
    }
    return switch (operator) {
      case "$not" -> !holds(operand, field, time);
      case "$in" -> elements(field).anyMatch(listed);
      case "$except" -> elements(field).anyMatch(e -> !e.isNull() && !listed.test(e));
      case "$exists" -> operand.asBoolean() != (field.isMissingNode() || field.isNull());
      case "$empty" -> operand.asBoolean() == elements(field).findAny().isEmpty();
      case "$size" ->
          holds(operand, JsonNodeFactory.instance.numberNode(elements(field).count()), false);
      case "$prefix" -> texts(field).anyMatch(value -> value.startsWith(text));
      case "$contains" -> texts(field).anyMatch(value -> value.contains(text));
      case "$like" -> texts(field).anyMatch(value -> isLike(value, text));
      case "$text" -> !terms(text).isEmpty() && terms(field).containsAll(terms(text));
      case "$text_any" -> !Collections.disjoint(terms(field), terms(text));
      case "$phrase" ->
          !terms(text).isEmpty()
              && texts(field).anyMatch(v -> Collections.indexOfSubList(terms(v), terms(text)) >= 0);
      case "$geo" -> elements(field).anyMatch(e -> e.has("lat") && within(e, operand));
      case "$elem_match" ->
          elements(field)
              .anyMatch(element ->
                  operand.fieldNames().next().startsWith("$")
                      ? holds(operand, element, time)
                      : element instanceof ObjectNode
                          && new FieldModel(false)
                              .matches(operand, new Stored("", element, false)));
      default -> elements(field).anyMatch(element -> compares(element, operator, operand, time));
    };
  }

  private static boolean hasTokens(String operator, JsonNode options, JsonNode field) {
    boolean prefix = options.get("split").asText().equals("prefix");
    List<String> wanted = tokens(options.get("words").asText(), options, !prefix);
    List<List<String>> texts = texts(field).map(text -> tokens(text, options, true)).toList();
    BiPredicate<String, String> meets = prefix ? String::startsWith : String::equals;
    Predicate<String> found =
        word -> texts.stream().flatMap(List::stream).anyMatch(own -> meets.test(own, word));
    Predicate<List<String>> hasPhrase =
        own ->
            IntStream.rangeClosed(0, own.size() - wanted.size())
                .anyMatch(at ->
                    IntStream.range(0, wanted.size())
                        .allMatch(i -> meets.test(own.get(at + i), wanted.get(i))));
    return !wanted.isEmpty()
        && switch (operator) {
          case "$text" -> wanted.stream().allMatch(found);
          case "$text_any" -> wanted.stream().anyMatch(found);
          default -> texts.stream().anyMatch(hasPhrase);
        };
  }

  private static List<String> tokens(String text, JsonNode options, boolean stops) {
    String split = options.get("split").asText();
    int max = options.get("max_length").asInt() == 0 ? 99 : options.get("max_length").asInt();
    String cased = options.get("lowercase").asBoolean() ? text.toLowerCase(Locale.ROOT) : text;
    return Stream.of(cased.split(split.equals("whitespace") ? " " : "[ !]"))
        .filter(word -> word.length() >= Math.max(1, options.get("min_length").asInt()))
        .filter(word -> !stops || !word.equals(options.get("stop_words").path(0).asText()))
        .map(word -> split.equals("prefix") && word.length() > max ? word.substring(0, max) : word)
        .filter(word -> word.length() <= max)
        .toList();
  }

  private static boolean compares(
      JsonNode element, String operator, JsonNode operand, boolean time) {
    IntPredicate accepts =
        switch (operator) {
          case "$eq" -> sign -> sign == 0;
          case "$gt" -> sign -> sign > 0;
          case "$gte" -> sign -> sign >= 0;
          case "$lt" -> sign -> sign < 0;
          case "$lte" -> sign -> sign <= 0;
          default -> throw new AssertionError(operator);
        };
    boolean marked = operand.has("$datetime");
    boolean asTime = marked || (time && TIMES.containsKey(element.asText()));
    Optional<Value> a = value(element, asTime);
    Value b = value(marked ? operand.get("$datetime") : operand, asTime).orElseThrow();
    return a.filter(v -> v.getClass() == b.getClass() && accepts.test(ORDER.compare(v, b)))
        .isPresent();
  }

  /** A regular expression would backtrack for hours in the long values of some seeds. */
  private static boolean isLike(String value, String pattern) {
    int[] text = value.codePoints().toArray();
    int[] points = pattern.codePoints().toArray();
    // The lengths of the prefixes of the text that the pattern so far matches.
    var matched = new BitSet();
    matched.set(0);
    for (int i = 0; i < points.length && !matched.isEmpty(); i++) {
      var next = new BitSet();
      if (points[i] == '%') {
        next.set(matched.nextSetBit(0), text.length + 1);
      } else {
        boolean any = points[i] == '_';
        int point = points[i] == '\\' ? points[++i] : points[i];
        matched.stream()
            .filter(at -> at < text.length && (any || text[at] == point))
            .forEach(at -> next.set(at + 1));
      }
      matched = next;
    }
    return matched.get(text.length);
  }

  private static List<String> terms(JsonNode field) {
    return texts(field).flatMap(text -> terms(text).stream()).toList();
  }

  /** Enough for the few words of the test, of which only "shoes" has a shorter stem. */
  private static List<String> terms(String text) {
    return Stream.of(text.toLowerCase(Locale.ROOT).replace("shoes", "shoe").split("[^a-z]+"))
        .filter(term -> !term.isEmpty())
        .toList();
  }

  private static boolean within(JsonNode point, JsonNode area) {
    double lat = point.get("lat").asDouble();
    if (area.has("box")) {
      JsonNode box = area.get("box");
      double west = box.get("west").asDouble();
      return lat >= box.get("south").asDouble()
          && lat <= box.get("north").asDouble()
          && eastOf(west, point.get("lon")) <= eastOf(west, box.get("east"));
    }
    if (area.has("center")) {
      JsonNode center = area.get("center");
      double a = Math.toRadians(lat);
      double b = Math.toRadians(center.get("lat").asDouble());
      double apart = Math.toRadians(point.get("lon").asDouble() - center.get("lon").asDouble());
      double cosine = Math.sin(a) * Math.sin(b) + Math.cos(a) * Math.cos(b) * Math.cos(apart);
      return Math.acos(cosine) * 6_371_008.8 <= area.get("radius_m").asDouble();
    }
    return inRing(point, area.get("polygon"))
        && area.path("holes").valueStream().noneMatch(hole -> inRing(point, hole));
  }

  /**
   * The test's points lie around the date line, so a map that begins at 0 has them in one piece.
   */
  private static boolean inRing(JsonNode point, JsonNode ring) {
    var path = new Path2D.Double(Path2D.WIND_EVEN_ODD);
    path.moveTo(eastOf(0, ring.get(0).get("lon")), ring.get(0).get("lat").asDouble());
    ring.forEach(corner -> path.lineTo(eastOf(0, corner.get("lon")), corner.get("lat").asDouble()));
    return path.contains(eastOf(0, point.get("lon")), point.get("lat").asDouble());
  }

  private static double eastOf(double origin, JsonNode lon) {
    return (lon.asDouble() - origin + 360) % 360;
  }
}
