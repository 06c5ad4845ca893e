package io.vecraft.program.follow;

import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * A column of the table.
 *
 * @param type its name in {@code pg_type}; for a domain that of its base
 * @param modifier the dimension of a pgvector column, or -1
 */
record Column(String name, String type, int modifier, boolean notNull, boolean generated) {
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
    return isInteger() ? "int8" : isText() ? "text" : "uuid";
  }

  /** Whether PostgreSQL would print a value of this key column so. */
  boolean canHold(String value) {
    if (!isInteger()) {
      return isText() ? value.indexOf(0) < 0 : UUID_TEXT.matcher(value).matches();
    }
    try {
      return Long.toString(Long.parseLong(value)).equals(value);
    } catch (NumberFormatException _) {
      return false;
    }
  }
}
