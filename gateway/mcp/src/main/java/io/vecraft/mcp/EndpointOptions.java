package io.vecraft.mcp;

import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What the program around a model chooses in the query of the endpoint's URL.
 *
 * @param readOnly whether the tools that write are withheld
 * @param charsMax of the answer of a tool
 * @param stdio whether the client speaks over standard input, which has no headers and no statuses
 */
public record EndpointOptions(boolean readOnly, int charsMax, boolean stdio) {
  public static final int CHARS_DEFAULT = 24_000;
  public static final int CHARS_MIN = 4_000;
  public static final int CHARS_MAX = 1_000_000;

  private static final String READ_ONLY = "read_only";
  private static final String MAX_CHARS = "max_chars";
  static final String STDIO = "stdio";
  static final List<String> NAMES = List.of(READ_ONLY, MAX_CHARS, STDIO);

  /**
   * The options of a query.
   *
   * @throws VecraftException {@code invalid_argument}
   */
  static EndpointOptions of(Function<String, Optional<String>> query) {
    int chars =
        query
            .apply(MAX_CHARS)
            .map(text -> text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0)
            .orElse(CHARS_DEFAULT);
    if (chars < CHARS_MIN || chars > CHARS_MAX) {
      throw Checks.invalid(
          "a number from %d to %d is needed".formatted(CHARS_MIN, CHARS_MAX), MAX_CHARS);
    }
    return new EndpointOptions(flag(query, READ_ONLY), chars, flag(query, STDIO));
  }

  private static boolean flag(Function<String, Optional<String>> query, String name) {
    return switch (query.apply(name).orElse("false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw Checks.invalid("true or false is needed", name);
    };
  }

  /** The path of the endpoint with these options. */
  public String path() {
    return "%s?%s=%b&%s=%s&%s=%b"
        .formatted(McpFace.PATH, READ_ONLY, readOnly, MAX_CHARS, charsMax, STDIO, stdio);
  }
}
