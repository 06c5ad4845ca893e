package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.imports.engine.FileVerification;
import io.vecraft.program.imports.engine.FileVerification.Difference;
import io.vecraft.program.imports.engine.FileVerification.Kind;
import io.vecraft.program.rest.RestClient;
import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints what {@code import --verify} finds: a line for each difference, or one JSON object. */
final class VerificationReport implements Consumer<Difference> {
  private static final int IN_JSON_MAX = 1_000;

  private final Output out;
  private final boolean json;
  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
  private final ArrayNode differences = RestClient.JSON.createArrayNode();

  VerificationReport(Output out, boolean json) {
    this.out = out;
    this.json = json;
  }

  @Override
  public void accept(Difference found) {
    long count = counts.merge(found.kind(), 1L, Long::sum);
    if (!json) {
      out.line(
          "%-10s  %s%s%s",
          name(found.kind()),
          TerminalText.printable(found.id()),
          found.place().map(place -> " (" + place + ")").orElse(""),
          found.parts().isEmpty() ? "" : ": " + String.join(", ", found.parts()));
    } else if (count <= IN_JSON_MAX) {
      ObjectNode one =
          differences.addObject().put("kind", name(found.kind())).put("id", found.id());
      found.place().ifPresent(place -> one.put("place", place.toString()));
      found.parts().forEach(one.withArrayProperty("parts")::add);
    }
  }

  /** Prints the sums; returns the exit code. */
  int finish(String collection, FileVerification.Result done, PrintWriter err) {
    String sums =
        String.format(Locale.ROOT, "%,d equal, ", done.equal())
            + Stream.of(Kind.values())
                .map(kind ->
                    String.format(Locale.ROOT, "%,d %s", counts.getOrDefault(kind, 0L), name(kind)))
                .collect(Collectors.joining(", "));
    if (json) {
      ObjectNode result =
          RestClient.object().put("collection", collection).put("equal", done.equal());
      Stream.of(Kind.values())
          .forEach(kind -> result.put(name(kind), counts.getOrDefault(kind, 0L)));
      result.set("differences", differences);
      result.put("duplicates", done.duplicates()).put("skipped", done.skipped().count());
      ImportCommand.putRejected(result, done.rejected());
      out.json(result);
    } else {
      if (done.duplicates() > 0) {
        out.line("Duplicate ids: %,d; the last record of an id was compared.", done.duplicates());
      }
      ImportCommand.printLeftOut(out, done.skipped(), done.rejected());
      if (counts.isEmpty()) {
        out.line("%s holds the records of the files: %s.", collection, sums);
      }
    }
    if (counts.isEmpty()) {
      return ExitCodes.OK;
    }
    err.println("error: " + collection + " differs from the files: " + sums);
    return ExitCodes.FAILURE;
  }

  private static String name(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
