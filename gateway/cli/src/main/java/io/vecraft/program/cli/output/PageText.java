package io.vecraft.program.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The passages, the highlights and the facets of a page of results, as lines of text. */
public final class PageText {
  private static final int VALUE_COLUMNS = 40;

  private PageText() {}

  /** Prints those that the page has, each part after an empty line. */
  public static void print(JsonNode page, Output out) {
    for (List<String> lines :
        List.of(passages(page), highlights(page), facets(page), total(page), corrections(page))) {
      if (!lines.isEmpty()) {
        out.line("");
        lines.forEach(out::line);
      }
    }
  }

  /** Each after its place, which for a file has the form that editors open. */
  private static List<String> passages(JsonNode page) {
    List<String> lines = new ArrayList<>();
    for (JsonNode hit : page.path("results")) {
      JsonNode metadata = hit.path("metadata");
      for (JsonNode passage : hit.path("passages")) {
        boolean isWhole =
            passage.path("text").asText().strip().equals(metadata.path("text").asText().strip());
        if (!isWhole || metadata.has("path")) {
          String place =
              passage.has("page")
                  ? ", page " + passage.get("page")
                  : passage.has("heading")
                      ? ", " + TerminalText.flat(passage.get("heading").asText())
                      : ":" + passage.path("line");
          lines.add(TerminalText.flat(hit.path("id").asText() + place));
          if (passage.has("header")) {
            lines.add("    " + TerminalText.flat(passage.get("header").asText()));
          }
          lines.add("    " + TerminalText.flat(marked(passage)));
        }
      }
    }
    return lines;
  }

  private static List<String> highlights(JsonNode page) {
    List<String> lines = new ArrayList<>();
    for (JsonNode hit : page.path("results")) {
      for (Map.Entry<String, JsonNode> field : hit.path("highlights").properties()) {
        for (JsonNode passage : field.getValue()) {
          lines.add(
              TerminalText.flat(
                  "%s, %s: %s"
                      .formatted(hit.path("id").asText(), field.getKey(), marked(passage))));
        }
      }
    }
    return lines;
  }

  private static String marked(JsonNode passage) {
    String text = passage.path("text").asText();
    var marked = new StringBuilder();
    int at = 0;
    for (JsonNode range : passage.path("ranges")) {
      int start = text.offsetByCodePoints(0, range.path(0).asInt());
      int end = text.offsetByCodePoints(0, range.path(1).asInt());
      marked.append(text, at, start).append("**").append(text, start, end).append("**");
      at = end;
    }
    return marked.append(text, at, text.length()).toString();
  }

  private static List<String> facets(JsonNode page) {
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, JsonNode> field : page.path("facets").properties()) {
      JsonNode facet = field.getValue();
      List<String> counts = facet.path("values").valueStream().map(PageText::count).toList();
      lines.add(
          "%s (%s%s): %s"
              .formatted(
                  TerminalText.flat(field.getKey()),
                  TerminalText.flat(facet.path("scope").asText()),
                  facet.path("exact").asBoolean() ? "" : ", not exact",
                  counts.isEmpty() ? "no values" : String.join(", ", counts)));
    }
    return lines;
  }

  private static List<String> corrections(JsonNode page) {
    return page.path("corrections").properties().stream()
        .map(word ->
            TerminalText.flat("corrected: " + word.getKey() + " -> " + word.getValue().asText()))
        .toList();
  }

  private static List<String> total(JsonNode page) {
    JsonNode total = page.path("total");
    String scope = TerminalText.flat(total.path("scope").asText());
    return total.isMissingNode()
        ? List.of()
        : List.of("total (" + scope + "): " + total.path("count").asLong());
  }

  private static String count(JsonNode entry) {
    String value = Output.brief(ResultTable.text(entry.path("value")), VALUE_COLUMNS);
    return value + " [" + entry.path("count").asLong() + "]";
  }
}
