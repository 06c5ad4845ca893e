package io.vecraft.index.filter;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;

/**
 * The syntax tree of a filter. Immutable; equal trees match the same records.
 *
 * <p>What a tree means is told by {@link FilterMatcher}; texts are turned into trees by {@link
 * FilterParser}.
 */
public sealed interface Filter {
  /** Matches every record. */
  Filter ALL = new And(List.of());

  /** All parts match; an empty list matches everything. */
  record And(List<Filter> parts) implements Filter {
    public And {
      parts = List.copyOf(parts);
    }
  }

  /** Any part matches; an empty list matches nothing. */
  record Or(List<Filter> parts) implements Filter {
    public Or {
      parts = List.copyOf(parts);
    }
  }

  /** The plain negation. */
  record Not(Filter part) implements Filter {}

  /** A comparison of a field with one value; an array in the record matches if any element does. */
  record Compare(FieldPath field, Operator operator, Value value) implements Filter {}

  /** The field equals one of the values; of an array, any element does. */
  record In(FieldPath field, List<Value> values) implements Filter {
    public In {
      values = List.copyOf(values);
    }
  }

  /** The field is present and not null. */
  record Exists(FieldPath field) implements Filter {}

  /** At least {@code count} of the parts match. */
  record AtLeast(int count, List<Filter> parts) implements Filter {
    public AtLeast {
      parts = List.copyOf(parts);
    }
  }

  /** The field has a value that is not null and equals none of these. */
  record Except(FieldPath field, List<Value> values) implements Filter {
    public Except {
      values = List.copyOf(values);
    }
  }

  /** A text of the field matches a {@link LikePattern}; prefixes and substrings are patterns. */
  record Like(FieldPath field, String pattern) implements Filter {}

  /**
   * The texts of the field have words. The tree names the analysis, so that the result does not
   * depend on the definition that a replica knows.
   *
   * @param language empty for the default analysis
   * @param revision of the analysis; 0 until {@link TypedFilter} has chosen it
   */
  record Words(FieldPath field, Match match, String words, String language, int revision)
      implements Filter {
    /** How many of the words a record needs. */
    public enum Match {
      ALL,
      ANY,
      PHRASE
    }

    /** A condition whose analysis is not chosen yet. */
    public Words(FieldPath field, Match match, String words) {
      this(field, match, words, "", 0);
    }
  }

  /**
   * The texts of the field have words, as a tokenizer of the condition finds them. No index knows
   * these.
   */
  record Tokens(FieldPath field, Words.Match match, String words, Tokenizer tokenizer)
      implements Filter {}

  /** The field is present and null, or an array that has a null. */
  record Null(FieldPath field) implements Filter {}

  /** Compares the length of an array; null and a missing field count as 0, any other value as 1. */
  record Size(FieldPath field, Operator operator, int size) implements Filter {}

  /**
   * One element of the field matches the whole part; a value that is no array is one element.
   *
   * @param ofValues whether the part names the field itself, which then stands for the element.
   *     Otherwise the element is an object, and the part names its keys.
   */
  record ElemMatch(FieldPath field, Filter part, boolean ofValues) implements Filter {}

  /** The field is a point in the area, or an array that has one. */
  record Geo(FieldPath field, GeoArea area) implements Filter {}

  /** The record has one of the ids. */
  record Ids(List<String> ids) implements Filter {
    public Ids {
      ids = List.copyOf(ids);
    }

    /** Digests of requests are made of this text, so different lists must differ in it. */
    @Override
    public String toString() {
      return "Ids" + ids.stream().map(id -> id.length() + ":" + id).toList();
    }
  }

  /** The record has the vector of that name; the default one has the empty name. */
  record HasVector(String name) implements Filter {}

  /** Comparisons; not-equal is {@code Not(Compare(EQ))}. */
  enum Operator {
    EQ,
    GT,
    GTE,
    LT,
    LTE;

    /** Whether a value that compares like {@code sign} to the operand satisfies the operator. */
    public boolean accepts(int sign) {
      return switch (this) {
        case EQ -> sign == 0;
        case GT -> sign > 0;
        case GTE -> sign >= 0;
        case LT -> sign < 0;
        case LTE -> sign <= 0;
      };
    }
  }

  /** A literal of a filter. */
  sealed interface Value {
    /** A text; ordered by Unicode code points. */
    record Text(String text) implements Value {}

    /** A number by value: 2 equals 2.0, in the tree as well. */
    record Num(BigDecimal number) implements Value {
      public Num {
        number = number.signum() == 0 ? BigDecimal.ZERO : number.stripTrailingZeros();
      }
    }

    /** A boolean; false is below true. */
    record Bool(boolean value) implements Value {}

    /**
     * A text on a field declared {@code datetime}: compares with a {@link StoredTime} as time, with
     * other texts as text. Made by {@link TypedFilter}.
     */
    record Time(String text, Instant instant) implements Value {}

    /** A moment, to the nanosecond; compares with each {@link StoredTime}. */
    record Moment(Instant instant) implements Value {}
  }
}
