package io.vecraft.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** One table of a report: the same rows on the screen and as JSON. */
public final class Table {
  private final ArrayNode json;
  private final String title;
  private final Harness.Screen screen;
  private final List<Map<String, Object>> rows = new ArrayList<>();

  /** Its columns have the order in which they are put. */
  public static final class Row {
    private final Map<String, Object> values = new LinkedHashMap<>();

    public Row put(String column, Object value) {
      Object plain =
          value instanceof JsonNode n ? Harness.JSON.convertValue(n, Object.class) : value;
      values.put(column, plain instanceof Double d ? rounded(d) : plain);
      return this;
    }

    /** Adds a column such as "P50 ms" for each percentile. */
    public Row percentiles(Latencies latencies, int... percentiles) {
      for (int percentile : percentiles) {
        put("P" + percentile + " ms", latencies.ms(percentile));
      }
      return this;
    }
  }

  Table(ArrayNode json, String title, Harness.Screen screen) {
    this.json = json;
    this.title = title;
    this.screen = screen;
  }

  /** Begins a row with its first column. */
  public Row row(String column, Object value) {
    Row row = new Row();
    rows.add(row.values);
    return row.put(column, value);
  }

  /** Shows the rows, and adds them to the report. */
  public void show() {
    if (rows.isEmpty()) {
      return;
    }
    List<String> names = rows.stream().flatMap(row -> row.keySet().stream()).distinct().toList();
    var cells = new ArrayList<List<String>>();
    for (Map<String, Object> row : rows) {
      cells.add(names.stream().map(name -> text(row.getOrDefault(name, ""))).toList());
      json.add(Harness.JSON.valueToTree(row));
    }
    screen.line().accept("");
    screen.line().accept(title);
    screen.table().accept(names, cells);
  }

  /** Shows a row as one line, and adds it to the report, for a table that grows slowly. */
  public void show(Row row) {
    json.add(Harness.JSON.valueToTree(row.values));
    List<String> cells =
        row.values.entrySet().stream().map(e -> e.getKey() + " " + text(e.getValue())).toList();
    String first = text(row.values.values().iterator().next());
    screen.line().accept(first + ": " + String.join("; ", cells.subList(1, cells.size())));
  }

  /** Four significant digits: more would claim more than a run can show. */
  private static double rounded(double value) {
    if (value == 0 || !Double.isFinite(value)) {
      return 0;
    }
    double unit = Math.pow(10, 3 - Math.floor(Math.log10(Math.abs(value))));
    return Math.round(value * unit) / unit;
  }

  private static String text(Object value) {
    String format =
        switch (value) {
          case Double d -> Math.abs(d) >= 1_000 ? "%,.0f" : Math.abs(d) >= 10 ? "%.1f" : "%.4f";
          case Integer _, Long _ -> "%,d";
          default -> "%s";
        };
    return String.format(Locale.ROOT, format, value);
  }
}
