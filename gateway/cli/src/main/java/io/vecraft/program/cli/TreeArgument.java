package io.vecraft.program.cli;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.arguments.TypedText;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.stream.Stream;

/**
 * The value of an option such as {@code --query}: JSON, the name of a file with it, or - for
 * standard input.
 */
final class TreeArgument {
  private TreeArgument() {}

  /** The body of a query. A node alone stands for the query that has it. */
  static ObjectNode body(String argument) throws IOException {
    if (!(json(argument, "--query") instanceof ObjectNode tree)) {
      throw new UsageException("--query needs a JSON object");
    }
    boolean isNode =
        Stream.of("text", "nearest", "fuse", "rescore", "boost", "mmr", "recommend", "sorted")
            .anyMatch(tree::has);
    return isNode ? RestClient.object().set("query", tree) : tree;
  }

  /** A list of objects; one object stands for the list that has it. */
  static JsonNode list(String argument, String option) throws IOException {
    JsonNode json = json(argument, option);
    return json.isArray() ? json : RestClient.JSON.createArrayNode().add(json);
  }

  private static JsonNode json(String argument, String option) throws IOException {
    try {
      return RestClient.JSON
          .reader()
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .readTree(bytes(argument));
    } catch (JacksonException e) {
      throw new UsageException(option + " is not JSON: " + e.getOriginalMessage());
    }
  }

  private static byte[] bytes(String argument) throws IOException {
    if (argument.strip().startsWith("{") || argument.strip().startsWith("[")) {
      return argument.getBytes(StandardCharsets.UTF_8);
    }
    return argument.equals("-")
        ? System.in.readAllBytes()
        : Files.readAllBytes(TypedText.path(argument));
  }
}
