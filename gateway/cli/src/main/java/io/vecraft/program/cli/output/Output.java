package io.vecraft.program.cli.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.rest.RestClient;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What commands print: results go to standard output, everything about them to standard error. */
public final class Output {
  private final PrintWriter out;

  public Output(PrintWriter out) {
    this.out = out;
  }

  public void line(String text) {
    out.println(text);
    out.flush();
  }

  public void line(String format, Object... values) {
    line(String.format(Locale.ROOT, format, values));
  }

  public void json(JsonNode node) {
    try {
      line(RestClient.JSON.writerWithDefaultPrettyPrinter().writeValueAsString(node));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a tree that was read is writable", e);
    }
  }

  /** Prints aligned columns under their names; numbers to the right. */
  public void table(List<String> header, List<List<String>> rows) {
    int columns = header.size();
    int[] width = new int[columns];
    boolean[] numeric = new boolean[columns];
    for (int c = 0; c < columns; c++) {
      width[c] = TerminalText.columns(header.get(c));
      numeric[c] = !rows.isEmpty();
      for (List<String> row : rows) {
        width[c] = Math.max(width[c], TerminalText.columns(row.get(c)));
        numeric[c] &= row.get(c).matches("-?[0-9][0-9.,]*|-");
      }
    }
    List<List<String>> all = new ArrayList<>();
    all.add(header);
    all.addAll(rows);
    for (List<String> row : all) {
      StringBuilder text = new StringBuilder();
      for (int c = 0; c < columns; c++) {
        String pad = " ".repeat(width[c] - TerminalText.columns(row.get(c)));
        text.append(numeric[c] ? pad + row.get(c) : row.get(c) + pad).append("  ");
      }
      line(text.toString().stripTrailing());
    }
  }

  /** Prints an array of objects as a table with the names of the first one's fields. */
  public void objects(JsonNode array) {
    List<String> names = new ArrayList<>();
    array.get(0).fieldNames().forEachRemaining(names::add);
    List<List<String>> rows = new ArrayList<>();
    for (JsonNode object : array) {
      List<String> row = new ArrayList<>();
      for (String name : names) {
        JsonNode value = object.path(name);
        row.add(cell(value));
      }
      rows.add(row);
    }
    table(names.stream().map(n -> n.toUpperCase(Locale.ROOT)).toList(), rows);
  }

  /** A list of texts as it is, a list of objects as their number. */
  private static String cell(JsonNode value) {
    if (value.isValueNode()) {
      return value.asText();
    }
    if (value.isArray()) {
      return value.path(0).isObject() ? Integer.toString(value.size()) : TextFormatter.join(value);
    }
    return brief(value.toString(), 40);
  }

  /** Text on one line, cut to a length with a mark that it was. */
  public static String brief(String text, int length) {
    return TerminalText.cut(TerminalText.flat(text), length);
  }
}
