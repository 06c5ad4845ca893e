package io.vecraft.coordinator.query;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.FieldPath;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A place in the REST form of a request, and the errors about it. Every search passes many places
 * and names few, so their paths are put together only on demand.
 *
 * @param outer null for the request itself
 * @param key empty for an element of a list
 */
record Place(@Nullable Place outer, String key, int index) {
  static final Place TOP = new Place(null, "", -1);

  Place at(String inner) {
    return new Place(this, inner, -1);
  }

  Place at(int element) {
    return new Place(this, "", element);
  }

  /** Such as {@code query.fuse[1].nearest}; empty for the request itself. */
  String path() {
    String before = outer == null ? "" : outer.path();
    if (index >= 0) {
      return before + "[" + index + "]";
    }
    return before.isEmpty() ? key : before + "." + key;
  }

  VecraftException error(ErrorCode code, String message) {
    return new VecraftException(code, message, path());
  }

  VecraftException invalid(String message) {
    return error(ErrorCode.INVALID_ARGUMENT, message);
  }

  /**
   * Refuses a number above its limit.
   *
   * @param number unsigned, as messages have it
   * @param subject what the number is
   */
  int atMost(int number, int limit, String subject) {
    if (Integer.compareUnsigned(number, limit) > 0) {
      throw error(
          ErrorCode.LIMIT_EXCEEDED,
          "%s is %s, the limit is %d".formatted(subject, Integer.toUnsignedString(number), limit));
    }
    return number;
  }

  /** The field of the metadata that a text at this place names. */
  FieldPath field(String text) {
    return parsed(text, FieldPath::inFilter);
  }

  /** The same where the path may lead through arrays. */
  FieldPath fieldWithSteps(String text) {
    return parsed(text, FieldPath::withSteps);
  }

  private FieldPath parsed(String text, Function<String, FieldPath> parser) {
    if (text.isEmpty()) {
      throw invalid("the name of a field is empty");
    }
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }
}
