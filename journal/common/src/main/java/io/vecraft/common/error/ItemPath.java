package io.vecraft.common.error;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A path into a list of a request, such as {@code vectors[3].metadata}.
 *
 * @param field the path within the item; empty for the item as a whole
 */
public record ItemPath(int position, String field) {
  private static final Pattern FORM =
      Pattern.compile("(\\w+)\\[(\\d{1,9})](?:\\.(.+))?", Pattern.DOTALL);

  static Optional<ItemPath> parse(String list, String path) {
    Matcher parts = FORM.matcher(path);
    return parts.matches() && parts.group(1).equals(list)
        ? Optional.of(
            new ItemPath(
                Integer.parseInt(parts.group(2)), Optional.ofNullable(parts.group(3)).orElse("")))
        : Optional.empty();
  }

  /** The whole path, for a list of that name. */
  public String in(String list) {
    return list + "[" + position + "]" + (field.isEmpty() ? "" : "." + field);
  }
}
