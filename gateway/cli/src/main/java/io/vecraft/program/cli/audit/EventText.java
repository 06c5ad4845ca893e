package io.vecraft.program.cli.audit;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.cli.output.Output;
import io.vecraft.program.cli.output.TerminalText;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Events as rows of a table and of a CSV file. What callers have written stays text in both. */
public final class EventText {
  static final List<String> TABLE =
      List.of("TIME", "KIND", "PRINCIPAL", "OPERATION", "COLLECTION", "REQUEST", "DETAILS");

  private static final List<String> DETAILS =
      List.of("tenant", "outcome", "subject", "count", "repeated", "lost", "address");

  private static final List<String> COLUMNS =
      List.of(
          "time",
          "gateway",
          "number",
          "kind",
          "principal",
          "credential",
          "address",
          "operation",
          "request_id",
          "trace_id",
          "collection",
          "tenant",
          "grant",
          "outcome",
          "as_of",
          "count",
          "results");

  /** A spreadsheet runs a cell that begins with one of these as a formula. */
  private static final String FORMULA = "=+-@";

  private EventText() {}

  static List<String> row(JsonNode event) {
    String details =
        DETAILS.stream()
            .filter(name -> event.has(name) && !event.path(name).asText().equals("ok"))
            .map(name -> name + "=" + event.path(name).asText())
            .collect(Collectors.joining(" "));
    return Stream.concat(
            Stream.of("time", "kind", "principal", "operation", "collection", "request_id")
                .map(name -> event.path(name).asText()),
            Stream.of(details))
        .map(TerminalText::printable)
        .toList();
  }

  /** Prints what a read has returned. */
  public static void printRead(JsonNode event, Output out) {
    out.line(
        TerminalText.printable(
            "%s  %s of %s%s by %s: %s"
                .formatted(
                    event.path("time").asText(),
                    event.path("operation").asText(),
                    event.path("collection").asText(),
                    event.has("tenant") ? "/" + event.path("tenant").asText() : "",
                    event.path("principal").asText(),
                    event.has("as_of")
                        ? "%s results as of %s"
                            .formatted(event.path("count").asText(), event.path("as_of").asText())
                        : event.path("outcome").asText())));
    var rows = new ArrayList<List<String>>();
    for (JsonNode result : event.path("results")) {
      rows.add(
          List.of(
              TerminalText.printable(result.path("id").asText()), result.path("version").asText()));
    }
    if (!rows.isEmpty()) {
      out.table(List.of("ID", "VERSION"), rows);
    }
  }

  /** JSON in ASCII, which has no character that controls a terminal. */
  public static String json(JsonNode node) throws IOException {
    return RestClient.JSON
        .writerWithDefaultPrettyPrinter()
        .with(JsonWriteFeature.ESCAPE_NON_ASCII)
        .writeValueAsString(node);
  }

  static String csvHeader() {
    return String.join(",", COLUMNS) + ",details";
  }

  /** The last cell has the other fields as JSON. */
  static String csv(ObjectNode event) {
    var cells = new ArrayList<String>();
    for (String name : COLUMNS) {
      JsonNode value = event.path(name);
      cells.add(value.isContainerNode() ? value.toString() : value.asText());
    }
    ObjectNode others = event.deepCopy().without(COLUMNS);
    others.remove("chain");
    cells.add(others.isEmpty() ? "" : others.toString());
    return cells.stream().map(EventText::cell).collect(Collectors.joining(","));
  }

  private static String cell(String value) {
    String text = TerminalText.printable(value);
    String start = text.stripLeading();
    boolean isFormula = !start.isEmpty() && FORMULA.indexOf(start.charAt(0)) >= 0;
    return text.isEmpty() ? "" : (isFormula ? "\"'" : "\"") + text.replace("\"", "\"\"") + "\"";
  }
}
