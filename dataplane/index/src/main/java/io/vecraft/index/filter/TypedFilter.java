package io.vecraft.index.filter;

import io.vecraft.index.filter.Filter.Value;
import java.math.BigDecimal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A filter as the declared types of its fields read it.
 *
 * <ul>
 *   <li>On a field declared {@code datetime} a text is a time ({@link Value.Time}), in UTC if it
 *       names no offset; a text that is none is refused.
 *   <li>Any other operand of another type than the declared one stays as it is and gets a remark:
 *       no record that was written since the declaration can match it.
 *   <li>A condition on words gets the analysis of its field.
 * </ul>
 *
 * <p>The tree means the same to every {@link FilterMatcher}, whatever schema that one knows.
 *
 * @param filter matches what the given one matches, but for the texts on datetime fields
 * @param remarks at most {@value #REMARKS_MAX}, for people
 */
public record TypedFilter(Filter filter, List<String> remarks) {
  /** Most remarks about one filter. */
  public static final int REMARKS_MAX = 10;

  public TypedFilter {
    remarks = List.copyOf(remarks);
  }

  /**
   * Reads a filter by the types of its fields.
   *
   * @throws FilterException when a datetime field is compared with a text that is no time, or the
   *     declarations refuse a condition
   */
  public static TypedFilter of(Filter filter, Declarations declarations) {
    var reader = new Reader(declarations);
    Filter typed = reader.read(filter);
    return new TypedFilter(typed, List.copyOf(reader.remarks));
  }

  private static final class Reader {
    private final Declarations declarations;
    private final SequencedSet<String> remarks = new LinkedHashSet<>();

    /** False among the keys of an element, which are not the declared fields of the same names. */
    private boolean ofRecord = true;

    Reader(Declarations declarations) {
      this.declarations = declarations;
    }

    Filter read(Filter filter) {
      return switch (filter) {
        case Filter.And(List<Filter> parts) ->
            new Filter.And(parts.stream().map(this::read).toList());
        case Filter.Or(List<Filter> parts) ->
            new Filter.Or(parts.stream().map(this::read).toList());
        case Filter.Not(Filter part) -> new Filter.Not(read(part));
        case Filter.Exists exists -> exists;
        case Filter.Compare(FieldPath field, Filter.Operator operator, Value value) ->
            new Filter.Compare(field, operator, read(field, List.of(value)).getFirst());
        case Filter.In(FieldPath field, List<Value> values) ->
            new Filter.In(field, read(field, values));
        case Filter.AtLeast(int count, List<Filter> parts) ->
            new Filter.AtLeast(count, parts.stream().map(this::read).toList());
        case Filter.Except(FieldPath field, List<Value> values) ->
            new Filter.Except(field, read(field, values));
        case Filter.Like like -> {
          expectTexts(like.field(), "a pattern");
          yield like;
        }
        case Filter.Words words -> {
          expectTexts(words.field(), "words");
          yield declarations.analysed(words, ofRecord);
        }
        case Filter.Tokens tokens -> {
          expectTexts(tokens.field(), "words");
          yield tokens;
        }
        case Filter.Geo geo -> {
          type(geo.field()).ifPresent(type -> remark(geo.field(), type, "an area"));
          yield geo;
        }
        case Filter.ElemMatch match -> elemMatch(match);
        case Filter.HasVector(String name) -> new Filter.HasVector(declarations.storedVector(name));
        case Filter.Null isNull -> isNull;
        case Filter.Size size -> size;
        case Filter.Ids ids -> ids;
      };
    }

    private Optional<FieldType> type(FieldPath field) {
      return ofRecord ? declarations.type(field) : Optional.empty();
    }

    private Filter elemMatch(Filter.ElemMatch match) {
      boolean outer = ofRecord;
      if (!match.ofValues()) {
        type(match.field()).ifPresent(type -> remark(match.field(), type, "an object"));
        ofRecord = false;
      }
      Filter part = read(match.part());
      ofRecord = outer;
      return new Filter.ElemMatch(match.field(), part, match.ofValues());
    }

    private void expectTexts(FieldPath field, String operand) {
      type(field)
          .filter(type -> type != FieldType.KEYWORD && type != FieldType.DATETIME)
          .ifPresent(type -> remark(field, type, operand));
    }

    private List<Value> read(FieldPath field, List<Value> operands) {
      Optional<FieldType> declared = type(field);
      if (declared.isEmpty()) {
        return operands;
      }
      FieldType type = declared.get();
      List<Value> others = operands.stream().filter(operand -> !fits(operand, type)).toList();
      if (!others.isEmpty()) {
        remark(field, type, operands, others);
      }
      return type == FieldType.DATETIME
          ? operands.stream().map(operand -> time(field, operand)).toList()
          : operands;
    }

    private static boolean fits(Value operand, FieldType type) {
      return switch (operand) {
        case Value.Text text -> type == FieldType.KEYWORD || type == FieldType.DATETIME;
        // A keyword may hold times.
        case Value.Moment moment -> type == FieldType.KEYWORD || type == FieldType.DATETIME;
        case Value.Time time -> type == FieldType.KEYWORD || type == FieldType.DATETIME;
        case Value.Num number -> type == FieldType.INTEGER || type == FieldType.FLOAT;
        case Value.Bool bool -> type == FieldType.BOOL;
      };
    }

    private static Value time(FieldPath field, Value operand) {
      if (!(operand instanceof Value.Text(String text))) {
        return operand;
      }
      return FilterTime.parse(text)
          .<Value>map(instant -> new Value.Time(text, instant))
          .orElseThrow(() ->
              new FilterException(
                  "field %s is declared datetime: %s"
                      .formatted(name(field), FilterTime.refusal(text)),
                  ""));
    }

    private void remark(FieldPath field, FieldType type, List<Value> operands, List<Value> others) {
      // A map of texts has each text and what it spells: one of the two is enough.
      Set<Value> covered =
          operands.stream()
              .filter(operand -> fits(operand, type))
              .map(Reader::spelled)
              .collect(Collectors.toSet());
      List<Value> missing =
          others.stream().filter(other -> !covered.contains(spelled(other))).toList();
      if (missing.isEmpty()) {
        return;
      }
      String more = missing.size() == 1 ? "" : " and %d more".formatted(missing.size() - 1);
      remark(field, type, shown(missing.getFirst()) + more);
    }

    private void remark(FieldPath field, FieldType type, String operand) {
      if (remarks.size() < REMARKS_MAX) {
        remarks.add(
            "field %s is declared %s, but the filter compares it with %s: use %s"
                .formatted(name(field), type.text(), operand, expected(type)));
      }
    }

    /** The number or boolean that a text spells; any other operand itself. */
    private static Value spelled(Value operand) {
      if (!(operand instanceof Value.Text(String text))) {
        return operand;
      }
      if (text.equals("true") || text.equals("false")) {
        return new Value.Bool(text.equals("true"));
      }
      return JsonNumbers.parse(text).<Value>map(Value.Num::new).orElse(operand);
    }

    private static String name(FieldPath field) {
      return FilterBudget.shortened(field.toString());
    }

    private static String shown(Value operand) {
      return switch (operand) {
        case Value.Text(String text) -> "the text \"" + FilterBudget.shortened(text) + "\"";
        case Value.Time(String text, var instant) ->
            "the text \"" + FilterBudget.shortened(text) + "\"";
        case Value.Num(BigDecimal number) -> "the number " + FilterBudget.shortened(plain(number));
        case Value.Bool(boolean bool) -> String.valueOf(bool);
        case Value.Moment(var instant) -> "the time " + instant;
      };
    }

    private static String plain(BigDecimal number) {
      return Math.abs(number.scale()) > 20 ? number.toString() : number.toPlainString();
    }

    private static String expected(FieldType type) {
      return switch (type) {
        case KEYWORD -> "a text";
        case INTEGER, FLOAT -> "a number";
        case BOOL -> "true or false";
        case DATETIME -> "a date or time such as 2026-03-01T12:00:00Z";
      };
    }
  }
}
