package io.vecraft.program.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.cli.connection.ConsistencyOptions;
import io.vecraft.program.cli.connection.RecordCalls;
import io.vecraft.program.cli.connection.RecordsCommand;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.ResultTable;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.cli.output.TextFormatter;
import io.vecraft.program.rest.ApiException;
import io.vecraft.program.rest.RestClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows records by their ids. */
@Command(name = "get", description = "Show records by their ids.")
final class GetCommand extends RecordsCommand {
  private static final int SHORT_VECTOR = 8;

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "Where they are.")
  String collection = "";

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "ID", description = "Their ids.")
  List<String> ids = List.of();

  @Mixin ConsistencyOptions read = new ConsistencyOptions();

  @Override
  protected int run(RestClient api, Output out) {
    List<JsonNode> found = new ArrayList<>();
    List<ApiException> missing = new ArrayList<>();
    for (String id : ids) {
      try {
        found.add(api.send(RecordCalls.get(collection, id, read)).body());
      } catch (ApiException e) {
        if (!e.code().equals("record_not_found")) {
          throw e;
        }
        missing.add(e);
      }
    }
    for (int i = 0; i < found.size(); i++) {
      if (connection.json) {
        out.json(found.get(i));
      } else {
        if (i > 0) {
          out.line("");
        }
        print(found.get(i), out);
      }
    }
    if (!missing.isEmpty()) {
      // The command's own handler prints the last one.
      missing
          .subList(0, missing.size() - 1)
          .forEach(e -> commandLine().getErr().println("error: " + e.getMessage()));
      throw missing.getLast();
    }
    return ExitCodes.OK;
  }

  private static void print(JsonNode record, Output out) {
    String version = record.path("version").asText();
    out.line("id        " + TerminalText.printable(record.path("id").asText()));
    out.line("version   %s (%s)", version, TextFormatter.time(version));
    out.line(
        "vector    " + (record.path("vector").isEmpty() ? "none" : vector(record.path("vector"))));
    record
        .path("vectors")
        .properties()
        .forEach(named ->
            out.line(
                "vectors.%s  %s",
                TerminalText.printable(named.getKey()), vector(named.getValue())));
    JsonNode metadata = record.path("metadata");
    if (metadata.isEmpty()) {
      return;
    }
    out.line("metadata");
    int width = 0;
    for (Map.Entry<String, JsonNode> field : metadata.properties()) {
      width = Math.max(width, TerminalText.columns(TerminalText.printable(field.getKey())));
    }
    for (Map.Entry<String, JsonNode> field : metadata.properties()) {
      String name = TerminalText.printable(field.getKey());
      String gap = " ".repeat(width - TerminalText.columns(name) + 2);
      String indent = " ".repeat(width + 4);
      String value =
          field.getValue().isNull() ? "null" : ResultTable.text(field.getValue()).stripTrailing();
      // A text of several lines stays one, below itself.
      List<String> lines = value.lines().map(TerminalText::printable).toList();
      out.line("  " + name + gap + String.join("\n" + indent, lines));
    }
  }

  /** The numbers of a short vector, of a longer one how many there are. */
  private static String vector(JsonNode vector) {
    if (vector.isObject()) {
      return "sparse, " + vector.path("indices").size() + " indices (--json shows them)";
    }
    if (vector.path(0).isArray()) {
      return vector.size() + " rows (--json shows the numbers)";
    }
    if (vector.size() > SHORT_VECTOR) {
      return vector.size() + " dimensions (--json shows the numbers)";
    }
    List<String> numbers = new ArrayList<>();
    vector.forEach(number -> numbers.add(Float.toString(number.floatValue())));
    return String.join(", ", numbers);
  }
}
