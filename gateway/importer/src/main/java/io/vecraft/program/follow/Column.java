package io.vecraft.program.follow;

import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * A column of the table.
 *
 * @param type its name in {@code pg_type}; for a domain that of its base
 * @param cast the same type as SQL names it; empty if values of it cannot be keys
 * @param modifier the dimension of a pgvector column, or -1
 * @param granted whether the user may select it
 * @param published false if the publication lists columns, and not this one
 */
record Column(
    String name,
    String type,
    String cast,
    int modifier,
    boolean generated,
    boolean granted,
    boolean published) {
  private static final Pattern UUID_TEXT =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  String quoted() {
    return Sql.quote(name);
  }

  boolean isInteger() {
    return is("int2", "int4", "int8");
  }

  boolean isText() {
    return is("text", "varchar");
  }

  boolean isSparse() {
    return is("sparsevec");
  }

  boolean isPgvector() {
    return is("vector", "halfvec", "sparsevec");
  }

  boolean canBeVector() {
    return isPgvector() || is("_float4", "_float8", "_numeric", "_int2", "_int4", "_int8");
  }

  boolean is(String... types) {
    return Arrays.asList(types).contains(type);
  }

  /** The type in which values of a key are sent. */
  String keyType() {
    return isInteger() ? "int8" : isText() ? "text" : cast;
  }

  /** The column for a comparison with such a value. A domain over an enum has no operators. */
  String compared() {
    return isInteger() ? quoted() : quoted() + "::" + keyType();
  }

  boolean isReadable() {
    return granted && published;
  }

  /** A value as ids have it: without padding, and a time as in the metadata. */
  String inId(String printed) {
    return switch (type) {
      case "bpchar" -> printed.replaceFirst(" +\\z", "");
      case "timestamp", "timestamptz" ->
          printed.replaceFirst("(?<=-\\d\\d) ", "T").replaceFirst("\\+00(?!:)", "+00:00");
      default -> printed;
    };
  }

  /** False if PostgreSQL would certainly not print a value of this key column so. */
  boolean canHold(String value) {
    if (!isInteger()) {
      return is("uuid") ? UUID_TEXT.matcher(value).matches() : value.indexOf(0) < 0;
    }
    try {
      return Long.toString(Long.parseLong(value)).equals(value);
    } catch (NumberFormatException _) {
      return false;
    }
  }
}
