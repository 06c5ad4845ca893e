package io.vecraft.program.cli.connection;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.arguments.Moments;
import io.vecraft.program.rest.RestClient;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How fresh a read must be. */
public final class ConsistencyOptions {
  /** The levels of the contract. */
  public enum Level {
    EVENTUAL("eventual"),
    BOUNDED("bounded"),
    READ_YOUR_WRITES("read_your_writes"),
    STRONG("strong");

    private final String wireName;

    Level(String wireName) {
      this.wireName = wireName;
    }

    public String wireName() {
      return wireName;
    }

    @Override
    public String toString() {
      return wireName;
    }
  }

  @Option(
      names = "--level",
      paramLabel = "LEVEL",
      description = "How fresh: ${COMPLETION-CANDIDATES}. The server's default is eventual.")
  public Optional<Level> level = Optional.empty();

  @Option(
      names = "--max-staleness-ms",
      paramLabel = "MS",
      description = "The bound of level bounded, in milliseconds.")
  Optional<Long> maxStalenessMs = Optional.empty();

  @Option(
      names = "--as-of",
      paramLabel = "WHEN",
      converter = Moments.Last.class,
      description = "Read the past. " + Moments.HELP)
  public Optional<Long> asOf = Optional.empty();

  @Option(
      names = "--session-token",
      paramLabel = "TOKEN",
      description = "See at least what the answer that gave this token saw or wrote.")
  Optional<String> sessionToken = Optional.empty();

  /** Adds the level and the token as headers. */
  public RestClient.Call headers(RestClient.Call call) {
    RestClient.Call result = call;
    if (level.isPresent()) {
      result = result.header("X-Consistency-Level", level.get().wireName());
    }
    if (maxStalenessMs.isPresent()) {
      result = result.header("X-Max-Staleness-Ms", Long.toString(maxStalenessMs.get()));
    }
    if (sessionToken.isPresent()) {
      result = result.header("X-Session-Token", sessionToken.get());
    }
    return result;
  }

  /** The moment of a read of the past, as a field of a body or a parameter of a query. */
  Map<String, String> fields() {
    return asOf.map(when -> Map.of("as_of", Long.toString(when))).orElse(Map.of());
  }

  /** Adds the moment of a read of the past to a body. */
  public void body(ObjectNode body) {
    fields().forEach(body::put);
  }
}
