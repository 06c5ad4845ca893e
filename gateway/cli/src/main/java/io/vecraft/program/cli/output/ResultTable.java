package io.vecraft.program.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Results of a search as a table of a given width: score, id, and a column for each field of the
 * metadata that there is room for, titles and texts first.
 */
public final class ResultTable {
  /** Fields that say what a record is about, in the order in which they are shown. */
  private static final List<String> LEADING =
      List.of("title", "name", "text", "content", "document", "body", "description", "summary");

  private static final int GAP = 2;

  /** Columns that need no more than this get it before longer ones get anything. */
  private static final int SHORT = 24;

  /** No column is narrower, unless all of its values are. */
  private static final int NARROWEST = 12;

  private final JsonNode results;
  private final List<String> ids = new ArrayList<>();
  private final List<String> scores = new ArrayList<>();
  private final List<Column> columns = new ArrayList<>();
  private final List<String> omitted = new ArrayList<>();

  /** One field of the metadata. */
  private static final class Column {
    final String name;
    final List<String> cells = new ArrayList<>();
    int needed;
    int width;

    Column(String name, JsonNode results) {
      this.name = TerminalText.flat(name);
      this.needed = TerminalText.columns(this.name);
      for (JsonNode result : results) {
        String cell = TerminalText.flat(text(value(result.path("metadata"), name)));
        cells.add(cell);
        needed = Math.max(needed, TerminalText.columns(cell));
      }
      this.width = Math.min(needed, NARROWEST);
    }
  }

  /**
   * @param results the array of a search's answer
   * @param fields what to show, {@code a.b} being {@code b} in {@code a}; empty for what fits
   */
  public ResultTable(JsonNode results, List<String> fields, int width) {
    this.results = results;
    int idWidth = Math.max(36, width / 3);
    for (JsonNode result : results) {
      JsonNode score = result.path("score");
      scores.add(score.isNumber() ? String.format(Locale.ROOT, "%.4f", score.asDouble()) : "-");
      ids.add(TerminalText.cut(TerminalText.printable(result.path("id").asText()), idWidth));
    }
    int left = width - widest("SCORE", scores) - GAP - widest("ID", ids);
    for (String field : fields.isEmpty() ? ranked() : fields) {
      Column column = new Column(field, results);
      if (fields.isEmpty() && column.width + GAP > left) {
        omitted.add(column.name);
      } else {
        left -= column.width + GAP;
        columns.add(column);
      }
    }
    share(left);
  }

  private static int widest(String header, List<String> cells) {
    return Math.max(
        header.length(), cells.stream().mapToInt(TerminalText::columns).max().orElse(0));
  }

  /** The fields of all results: the leading ones, then the others as they come. */
  private List<String> ranked() {
    Set<String> names = new LinkedHashSet<>();
    for (JsonNode result : results) {
      result.path("metadata").fieldNames().forEachRemaining(names::add);
      if (result.at("/metadata/sync").has("reader")) {
        names.removeAll(List.of("digest", "sync", "text_format"));
      }
    }
    return names.stream().sorted(Comparator.comparingInt(ResultTable::rank)).toList();
  }

  private static int rank(String name) {
    int place = LEADING.indexOf(name.toLowerCase(Locale.ROOT));
    return place < 0 ? LEADING.size() : place;
  }

  /** Short columns first get what they need, then the longer ones equal parts of the rest. */
  private void share(int columnsLeft) {
    int left = columnsLeft;
    List<Column> growing =
        columns.stream().sorted(Comparator.comparingInt((Column c) -> c.needed)).toList();
    for (int i = 0; i < growing.size() && left > 0; i++) {
      Column column = growing.get(i);
      int part = column.needed <= SHORT ? left : left / (growing.size() - i);
      int more = Math.min(part, column.needed - column.width);
      column.width += more;
      left -= more;
    }
  }

  public void print(Output out) {
    List<String> header = new ArrayList<>(List.of("SCORE", "ID"));
    columns.forEach(c -> header.add(TerminalText.cut(c.name, c.width).toUpperCase(Locale.ROOT)));
    List<List<String>> rows = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      List<String> row = new ArrayList<>(List.of(scores.get(i), ids.get(i)));
      for (Column column : columns) {
        row.add(TerminalText.cut(column.cells.get(i), column.width));
      }
      rows.add(row);
    }
    out.table(header, rows);
  }

  /** Names of the fields that there was no room for. */
  public List<String> omitted() {
    return omitted;
  }

  /** A field by its whole name, else by its path through objects. */
  static JsonNode value(JsonNode metadata, String field) {
    JsonNode value = metadata.path(field);
    int dot = field.indexOf('.');
    while (value.isMissingNode() && dot > 0) {
      value = value(metadata.path(field.substring(0, dot)), field.substring(dot + 1));
      dot = field.indexOf('.', dot + 1);
    }
    return value;
  }

  /** A text as it is, anything else as JSON, nothing for what is missing. */
  public static String text(JsonNode value) {
    return value.isMissingNode() || value.isNull()
        ? ""
        : value.isTextual() ? value.textValue() : value.toString();
  }
}
