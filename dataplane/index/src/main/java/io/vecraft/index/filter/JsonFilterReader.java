package io.vecraft.index.filter;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.index.filter.Filter.Compare;
import io.vecraft.index.filter.Filter.Exists;
import io.vecraft.index.filter.Filter.In;
import io.vecraft.index.filter.Filter.Not;
import io.vecraft.index.filter.Filter.Operator;
import io.vecraft.index.filter.Filter.Value;
import io.vecraft.index.filter.Filter.Words.Match;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads one filter from JSON with {@code $} operators. */
final class JsonFilterReader {
  static final String OPERATORS =
      "$eq, $ne, $gt, $gte, $lt, $lte, $in, $nin, $except, $exists, $empty, $null, $size, $text,"
          + " $text_any, $phrase, $prefix, $contains, $like, $elem_match, $geo and $not";
  private static final Map<String, Operator> COMPARISONS =
      Map.of(
          "$eq", Operator.EQ,
          "$gt", Operator.GT,
          "$gte", Operator.GTE,
          "$lt", Operator.LT,
          "$lte", Operator.LTE);

  /** The operators that stand in place of a field, but for $not, which stands in both places. */
  private static final Set<String> WITHOUT_FIELD =
      Set.of("$and", "$or", "$at_least", "$ids", "$has_vector");

  private final FilterBudget budget = new FilterBudget();

  /** How many $elem_match enclose the place that is read. */
  private int elements;

  Filter read(JsonNode json) {
    return condition(json, "", 1);
  }

  private Filter condition(JsonNode json, String at, int depth) {
    if (!json.isObject()) {
      throw new FilterException("a condition is an object, not " + kind(json), at);
    }
    if (json.isEmpty()) {
      budget.condition(depth, at);
    } else {
      budget.level(depth, at);
    }
    List<Filter> parts = new ArrayList<>();
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      String key = entry.getKey();
      String here = at.isEmpty() ? key : at + "." + key;
      JsonNode value = entry.getValue();
      switch (key) {
        case "$and" -> parts.add(Filters.and(conditions(value, here, depth + 1)));
        case "$or" -> parts.add(Filters.or(conditions(value, here, depth + 1)));
        case "$not" -> parts.add(new Not(condition(value, here, depth + 1)));
        case "$at_least" -> parts.add(atLeast(value, here, depth + 1));
        case "$ids", "$has_vector" -> {
          if (elements > 0) {
            throw new FilterException("it applies to a record, not to an element", here);
          }
          budget.condition(depth + 1, here);
          parts.add(key.equals("$ids") ? ids(value, here) : hasVector(value, here));
        }
        default -> {
          if (key.startsWith("$")) {
            throw new FilterException(
                "unknown operator " + FilterBudget.shortened(key),
                here,
                "known in place of a field are $and, $or, $not, $at_least, $ids and $has_vector;"
                    + " a field of that name is written \\"
                    + FilterBudget.shortened(key));
          }
          parts.add(field(FilterBudget.field(key, here), value, here, depth + 1));
        }
      }
    }
    return Filters.and(parts);
  }

  private List<Filter> conditions(JsonNode json, String at, int depth) {
    if (!json.isArray() || json.isEmpty()) {
      throw new FilterException("it needs an array of at least one condition", at);
    }
    List<Filter> parts = new ArrayList<>();
    for (int i = 0; i < json.size(); i++) {
      parts.add(condition(json.get(i), at + "[" + i + "]", depth));
    }
    return parts;
  }

  private Filter atLeast(JsonNode json, String at, int depth) {
    if (json.size() != 2 || !json.has("n") || !json.has("of")) {
      throw new FilterException("it needs an object with a number n and conditions in of", at);
    }
    List<Filter> parts = conditions(json.path("of"), at + ".of", depth);
    int count = count(json.path("n"), at + ".n");
    if (count < 1 || count > parts.size()) {
      throw new FilterException(
          "it needs a number from 1 to %d, the number of conditions, not %d"
              .formatted(parts.size(), count),
          at + ".n");
    }
    return new Filter.AtLeast(count, parts);
  }

  private Filter ids(JsonNode json, String at) {
    budget.values(array(json, at).size(), at);
    List<String> ids = new ArrayList<>(json.size());
    for (int i = 0; i < json.size(); i++) {
      String here = at + "[" + i + "]";
      ids.add(FilterBudget.id(plain(json.path(i), here), here));
    }
    return new Filter.Ids(ids);
  }

  private Filter hasVector(JsonNode json, String at) {
    if (json.isBoolean()) {
      return ifTrue(new Filter.HasVector(""), json, at);
    }
    if (!json.isTextual()) {
      throw new FilterException(
          "it needs the name of a vector, true or false, not " + kind(json), at);
    }
    return new Filter.HasVector(budget.text(json.textValue(), at).text());
  }

  private Filter field(FieldPath field, JsonNode json, String at, int depth) {
    if (!json.isObject() || json.has("$datetime")) {
      budget.condition(depth, at);
      return new Compare(field, Operator.EQ, value(json, at));
    }
    if (json.isEmpty()) {
      throw new FilterException("it needs a value or an operator like $eq", at);
    }
    List<Filter> parts = new ArrayList<>();
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      String here = at + "." + entry.getKey();
      if (entry.getKey().equals("$not")) {
        budget.level(depth, here);
      } else {
        budget.condition(depth, here);
      }
      parts.add(operator(field, entry.getKey(), entry.getValue(), here, depth));
    }
    return Filters.and(parts);
  }

  private Filter operator(FieldPath field, String operator, JsonNode json, String at, int depth) {
    Operator comparison = COMPARISONS.get(operator);
    if (comparison != null) {
      return new Compare(field, comparison, value(json, at));
    }
    return switch (operator) {
      case "$ne" -> new Not(new Compare(field, Operator.EQ, value(json, at)));
      case "$in" -> new In(field, values(json, at));
      case "$nin" -> new Not(new In(field, values(json, at)));
      case "$not" -> {
        if (!json.isObject() || json.has("$datetime")) {
          throw new FilterException("it needs an object of operators", at);
        }
        yield new Not(field(field, json, at, depth + 1));
      }
      case "$except" -> new Filter.Except(field, values(json, at));
      case "$exists" -> ifTrue(new Exists(field), json, at);
      case "$empty" -> ifTrue(new Filter.Size(field, Operator.EQ, 0), json, at);
      case "$null" -> ifTrue(new Filter.Null(field), json, at);
      case "$size" -> size(field, json, at);
      case "$text" -> words(field, Match.ALL, json, at);
      case "$text_any" -> words(field, Match.ANY, json, at);
      case "$phrase" -> words(field, Match.PHRASE, json, at);
      case "$prefix" -> budget.prefix(field, text(json, at), at);
      case "$contains" -> budget.contains(field, text(json, at), at);
      case "$like" -> budget.like(field, text(json, at), '\\', at);
      case "$elem_match" -> elemMatch(field, json, at, depth + 1);
      case "$geo" -> new Filter.Geo(field, GeoReader.read(json, at, budget));
      default -> {
        if (operator.startsWith("$")) {
          throw new FilterException(
              "unknown operator " + FilterBudget.shortened(operator), at, "known are " + OPERATORS);
        }
        throw new FilterException("a field inside an object is named with a dot, as in a.b", at);
      }
    };
  }

  private Filter words(FieldPath field, Match match, JsonNode json, String at) {
    if (!json.isObject()) {
      return budget.words(field, match, text(json, at), at);
    }
    Tokenizer tokenizer = new TokenizerReader(json, at).read();
    String words = text(json.path("words"), at + ".words");
    return budget.tokens(new Filter.Tokens(field, match, words, tokenizer), at);
  }

  private static Filter ifTrue(Filter condition, JsonNode json, String at) {
    if (!json.isBoolean()) {
      throw new FilterException("it needs true or false, not " + kind(json), at);
    }
    return json.booleanValue() ? condition : new Not(condition);
  }

  private Filter size(FieldPath field, JsonNode json, String at) {
    if (!json.isObject() || json.isEmpty()) {
      return new Filter.Size(field, Operator.EQ, count(json, at));
    }
    List<Filter> parts = new ArrayList<>();
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      String here = at + "." + FilterBudget.shortened(entry.getKey());
      boolean unequal = entry.getKey().equals("$ne");
      Operator operator = unequal ? Operator.EQ : COMPARISONS.get(entry.getKey());
      if (operator == null) {
        throw new FilterException("a size is compared by $eq, $ne, $gt, $gte, $lt or $lte", here);
      }
      Filter size = new Filter.Size(field, operator, count(entry.getValue(), here));
      parts.add(unequal ? new Not(size) : size);
    }
    return Filters.and(parts);
  }

  private Filter elemMatch(FieldPath field, JsonNode json, String at, int depth) {
    boolean ofValues = hasOperatorsOfField(json);
    elements++;
    Filter part = ofValues ? field(field, json, at, depth) : condition(json, at, depth);
    elements--;
    return new Filter.ElemMatch(field, part, ofValues);
  }

  /** Whether an object is like {@code {"$gt": 1}} rather than like {@code {"a": 1}}. */
  private static boolean hasOperatorsOfField(JsonNode json) {
    JsonNode inner = json;
    while (inner.size() == 1 && inner.has("$not")) {
      inner = inner.path("$not");
    }
    return inner.properties().stream()
        .map(Map.Entry::getKey)
        .anyMatch(
            key -> key.startsWith("$") && !key.equals("$not") && !WITHOUT_FIELD.contains(key));
  }

  private static String text(JsonNode json, String at) {
    if (!json.isTextual()) {
      throw new FilterException("it needs a text, not " + kind(json), at);
    }
    return json.textValue();
  }

  private int count(JsonNode json, String at) {
    return FilterBudget.count(plain(json, at), at);
  }

  /** A text or a number; anything else as false, which is neither an id nor a count. */
  private Value plain(JsonNode json, String at) {
    return json.isTextual() || json.isNumber() ? value(json, at) : new Value.Bool(false);
  }

  private static JsonNode array(JsonNode json, String at) {
    if (!json.isArray()) {
      throw new FilterException("it needs an array, not " + kind(json), at);
    }
    return json;
  }

  private List<Value> values(JsonNode json, String at) {
    budget.values(array(json, at).size(), at);
    List<Value> values = new ArrayList<>(json.size());
    for (int i = 0; i < json.size(); i++) {
      try {
        values.add(value(json.get(i), at));
      } catch (FilterException _) {
        // Only a refusal needs the place of its element, whose text costs more than the value.
        values.add(value(json.get(i), at + "[" + i + "]"));
      }
    }
    return values;
  }

  private Value value(JsonNode json, String at) {
    return switch (json.getNodeType()) {
      case STRING -> budget.text(json.textValue(), at);
      case BOOLEAN -> new Value.Bool(json.booleanValue());
      case NUMBER -> {
        if (json.isFloatingPointNumber()
            && !Double.isFinite(json.doubleValue())
            && !json.isBigDecimal()) {
          throw new FilterException("a number must be finite", at);
        }
        yield FilterBudget.number(json.decimalValue(), at);
      }
      case NULL ->
          throw new FilterException(
              "no comparison matches null; {\"$exists\":false} asks for missing or null", at);
      case OBJECT -> {
        JsonNode moment = json.path("$datetime");
        if (json.size() != 1 || !moment.isTextual()) {
          throw new FilterException(
              "a value is a text, a number, a boolean or {\"$datetime\":\"...\"}", at);
        }
        yield FilterBudget.moment(moment.textValue(), at + ".$datetime");
      }
      default ->
          throw new FilterException(
              "a value is a text, a number, a boolean or {\"$datetime\":\"...\"}, not "
                  + kind(json),
              at);
    };
  }

  private static String kind(JsonNode json) {
    return switch (json.getNodeType()) {
      case ARRAY -> "an array";
      case BOOLEAN -> "a boolean";
      case NUMBER -> "a number";
      case OBJECT, POJO -> "an object";
      case STRING, BINARY -> "a text";
      case NULL, MISSING -> "null";
    };
  }
}
