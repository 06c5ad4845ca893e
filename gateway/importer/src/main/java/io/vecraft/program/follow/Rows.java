package io.vecraft.program.follow;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads rows by their keys, and keys in their order. */
final class Rows {
  static final int KEYS_MAX = 5_000;
  static final String TEXT = "text";

  /**
   * Equal rows must give equal JSON. The wait for a lock is shorter than PostgreSQL's search for
   * deadlocks, and a paused follower loses its lock, so that the application's DDL goes first.
   */
  static final String SETTINGS =
      """
      SET TimeZone = 'UTC'; SET IntervalStyle = iso_8601; SET bytea_output = hex; SET extra_float_digits = 1;
      SET row_security = off; SET jit = off; SET default_transaction_read_only = on;
      SET lock_timeout = '500ms'; SET idle_in_transaction_session_timeout = '15s'\
      """;

  /** Of one row, which no Vecraft would take; also of the rows before the last of one read. */
  private static final int BYTES_MAX = 16 << 20;

  private static final Pattern QUOTED_OR_MARK = Pattern.compile("'[^']*'|\"[^\"]*\"|\\?");

  final Table table;
  private final Sql sql;
  private final List<Column> fields;
  private final List<Column> text;
  private final Map<String, Column> vectors = new TreeMap<>();
  private final String query;
  private int limit = 64;

  Rows(Sql sql, Table table, Mapping mapping) throws SQLException {
    this.sql = sql;
    this.table = table;
    text = mapping.text().stream().map(table::column).toList();
    mapping.vectors().forEach((name, column) -> vectors.put(name, table.column(column)));
    vectors.forEach((name, column) -> {
      if (!column.canBeVector() || (name.isEmpty() && column.isSparse())) {
        throw new UsageException(
            "--vector: %s has the type %s; take a vector, a halfvec or an array of numbers, or a sparsevec as NAME=COLUMN"
                .formatted(column.quoted(), column.type()));
      }
    });
    fields =
        mapping.columns().isEmpty()
            ? table.columns.stream()
                .filter(c -> !c.isPgvector() && !vectors.containsValue(c))
                .toList()
            : mapping.columns().stream().map(table::column).toList();
    if (!text.isEmpty()
        && fields.stream().anyMatch(c -> c.name().equals(TEXT) && !text.contains(c))) {
      throw new UsageException(
          "--text would replace the column \"text\"; add it to --text, or leave it out with --columns");
    }
    query = query(mapping.where().isBlank() ? "true" : mapping.where());
    try {
      read(List.of());
    } catch (SQLException e) {
      if (!mapping.where().isBlank() && String.valueOf(e.getSQLState()).matches("(22|42)...")) {
        throw new UsageException(
            "--where: " + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      }
      throw e;
    }
  }

  /** One result for each key, in their order, until the bytes are used up. */
  private String query(String where) {
    List<Column> key = table.keyColumns;
    List<Column> read = Stream.concat(fields.stream(), text.stream()).distinct().toList();
    List<Column> vector = List.copyOf(vectors.values());
    return """
    SELECT xmin, size, CASE WHEN size <= %1$d THEN fields END%2$s FROM (
      SELECT *, sum(size) OVER (ORDER BY vecraft_n ROWS UNBOUNDED PRECEDING) - size AS before
      FROM unnest(%3$s) WITH ORDINALITY AS vecraft_key (%4$s, vecraft_n)
      LEFT JOIN LATERAL (
        SELECT xmin::text, CASE WHEN 0::int8%5$s <= %1$d THEN (SELECT to_json(r.*)::text FROM (SELECT %6$s) r) END AS fields%7$s
        FROM %8$s WHERE %9$s AND (%10$s
        ) LIMIT 1) found ON true,
      LATERAL (SELECT coalesce(octet_length(fields), 0)::int8%11$s AS size) sized
    ) numbered WHERE before <= %1$d ORDER BY vecraft_n\
    """
        .formatted(
            BYTES_MAX,
            each(
                vector,
                "",
                (_, i) -> ", CASE WHEN size <= %d THEN v%d END".formatted(BYTES_MAX, i)),
            each(key, ", ", (c, _) -> "?::text[]::" + c.keyType() + "[]"),
            each(key, ", ", (_, i) -> "vecraft_" + i),
            each(
                read,
                "",
                (c, _) ->
                    c.isText() || c.is("bytea")
                        ? " + coalesce(octet_length(" + c.quoted() + "), 0)"
                        : ""),
            each(read, ", ", (c, _) -> c.quoted()),
            each(vector, "", (c, i) -> ", " + VectorValues.selecting(c) + " AS v" + i),
            table.name,
            // A collation may call texts equal that are different ids.
            each(
                key,
                " AND ",
                (c, i) ->
                    (c.isText() ? "%s AND %<s COLLATE \"C\"" : "%s")
                        .formatted(c.quoted() + " = vecraft_key.vecraft_" + i)),
            // The driver would take an operator of jsonb for a parameter.
            QUOTED_OR_MARK
                .matcher(where)
                .replaceAll(found -> found.group().equals("?") ? "??" : "$0"),
            each(vector, "", (_, i) -> " + coalesce(octet_length(v" + i + "), 0)"));
  }

  private static String each(
      List<Column> columns, String separator, BiFunction<Column, Integer, String> part) {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> part.apply(columns.get(i), i))
        .collect(joining(separator));
  }

  /** The rows of the first keys, at least one: as many as the bound of bytes allows. */
  Map<Key, Row> read(Collection<Key> keys) throws SQLException {
    var rows = new LinkedHashMap<Key, Row>();
    var asked = new LinkedHashMap<Key, List<String>>();
    keys.stream()
        .limit(limit)
        .forEach(key ->
            table
                .values(key)
                .ifPresentOrElse(
                    values -> asked.put(key, values), () -> rows.put(key, Row.ABSENT)));
    Object[] arrays =
        IntStream.range(0, table.keyColumns.size())
            .mapToObj(
                i -> asked.values().stream().map(values -> values.get(i)).toArray(String[]::new))
            .toArray();
    List<Row> found = sql.list(query, this::row, arrays);
    Iterator<Key> order = asked.keySet().iterator();
    found.forEach(row -> rows.put(order.next(), row));
    // PostgreSQL also reads the rows that it leaves out, so the next read asks for what fits.
    limit = order.hasNext() ? found.size() : Math.min(KEYS_MAX, limit + limit / 2 + 1);
    return rows;
  }

  private Row row(ResultSet result) throws SQLException {
    String xmin = result.getString(1);
    String json = result.getString(3);
    if (json == null) {
      return xmin == null ? Row.ABSENT : new Row.Unfit(xmin, "the row has more than 16 MiB");
    }
    try {
      ObjectNode values = RestClient.object();
      int position = 4;
      for (Map.Entry<String, Column> vector : vectors.entrySet()) {
        byte[] value = result.getBytes(position++);
        if (value != null) {
          values.set(vector.getKey(), VectorValues.read(vector.getValue(), value));
        }
      }
      return new Row.Present(
          xmin, metadata(RestClient.JSON.readTree(json)), values, result.getInt(2));
    } catch (JsonProcessingException | IllegalArgumentException e) {
      return new Row.Unfit(xmin, String.valueOf(e.getMessage()));
    }
  }

  private ObjectNode metadata(JsonNode row) {
    ObjectNode metadata = RestClient.object();
    for (Column column : fields) {
      if (row.hasNonNull(column.name())) {
        metadata.set(column.name(), row.get(column.name()));
      }
    }
    String joined =
        text.stream()
            .map(column -> row.path(column.name()))
            .filter(value -> !value.isNull())
            .map(value -> value.isTextual() ? value.asText() : value.toString())
            .collect(joining("\n"));
    return joined.isBlank() ? metadata : metadata.put(TEXT, joined);
  }

  /** The next keys in the order of the primary key. */
  List<Key> keysAfter(Optional<Key> last, int count) throws SQLException {
    List<Column> order = table.primaryKey;
    Object[] after =
        last.flatMap(table::values).stream()
            .flatMap(values -> order.stream().map(c -> values.get(table.keyColumns.indexOf(c))))
            .toArray();
    String names = each(order, ", ", (c, _) -> "t." + c.quoted());
    String condition =
        after.length == 0
            ? "true"
            : "(%s) > (%s)".formatted(names, each(order, ", ", (c, _) -> "?::" + c.keyType()));
    return sql.list(
        "SELECT ARRAY[%s] FROM %s t WHERE %s ORDER BY %s LIMIT %d"
            .formatted(
                each(table.keyColumns, ", ", (c, _) -> "coalesce(" + c.quoted() + "::text, '')"),
                table.name,
                condition,
                names,
                count),
        row -> table.key(List.of((String[]) row.getArray(1).getArray())),
        after);
  }

  /** The planner's estimate; 0 without one. */
  long estimate() throws SQLException {
    return Long.parseLong(
        sql.text(
            "SELECT coalesce(sum(greatest(reltuples, 0)), 0)::int8 FROM " + Table.LEAVES + " c",
            table.oid));
  }

  /** What the columns say about a new collection. A dimension is missing if no row gives it. */
  ObjectNode definition() throws SQLException {
    ObjectNode definition = RestClient.object();
    if (!text.isEmpty()) {
      definition.putObject("text_fields").putObject(TEXT);
    }
    for (Map.Entry<String, Column> vector : vectors.entrySet()) {
      Column column = vector.getValue();
      ObjectNode settings =
          vector.getKey().isEmpty()
              ? definition
              : definition.withObjectProperty("vectors").putObject(vector.getKey());
      if (column.isSparse()) {
        settings.put("kind", "sparse");
      } else if (column.isPgvector() && column.modifier() > 0) {
        settings.put("dimension", column.modifier());
      } else {
        String length =
            "cardinality(" + column.quoted() + (column.isPgvector() ? "::real[])" : ")");
        sql.texts("SELECT %s FROM %s WHERE %1$s > 0 LIMIT 1".formatted(length, table.name))
            .forEach(dimension -> settings.put("dimension", Integer.parseInt(dimension)));
      }
    }
    return definition;
  }
}
