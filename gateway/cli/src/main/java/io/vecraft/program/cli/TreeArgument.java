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

/** The value of {@code --query}: JSON, the name of a file with it, or - for standard input. */
final class TreeArgument {
  private TreeArgument() {}

  /** The body of a query. A node alone stands for the query that has it. */
  static ObjectNode body(String argument) throws IOException {
    JsonNode json;
    try {
      json =
          RestClient.JSON
              .reader()
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
              .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .readTree(bytes(argument));
    } catch (JacksonException e) {
      throw new UsageException("--query is not JSON: " + e.getOriginalMessage());
    }
    if (!(json instanceof ObjectNode tree)) {
      throw new UsageException("--query needs a JSON object");
    }
    boolean isNode =
        Stream.of("text", "nearest", "fuse", "rescore", "mmr", "recommend", "sorted")
            .anyMatch(tree::has);
    return isNode ? RestClient.object().set("query", tree) : tree;
  }

  private static byte[] bytes(String argument) throws IOException {
    if (argument.strip().startsWith("{")) {
      return argument.getBytes(StandardCharsets.UTF_8);
    }
    return argument.equals("-")
        ? System.in.readAllBytes()
        : Files.readAllBytes(TypedText.path(argument));
  }
}
