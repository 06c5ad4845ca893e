package io.vecraft.coordinator.query;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.index.filter.FieldPath;
import java.util.function.Function;

/**
 * A place in the REST form of a request, and the errors about it.
 *
 * @param path such as {@code query.fuse[1].nearest}; empty for the request itself
 */
record Place(String path) {
  static final Place TOP = new Place("");

  Place at(String key) {
    return new Place(path.isEmpty() ? key : path + "." + key);
  }

  Place at(int index) {
    return new Place(path + "[" + index + "]");
  }

  VecraftException error(ErrorCode code, String message) {
    return new VecraftException(code, message, path);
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
    return path(text, FieldPath::inFilter);
  }

  /** The same where the path may lead through arrays. */
  FieldPath fieldWithSteps(String text) {
    return path(text, FieldPath::withSteps);
  }

  private FieldPath path(String text, Function<String, FieldPath> parser) {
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
