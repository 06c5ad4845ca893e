package io.vecraft.program.follow;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads rows by their keys, and keys in their order. */
final class Rows {
  static final int KEYS_MAX = 5_000;
  static final String TEXT = "text";

  /** Of one row, which no Vecraft would take; also of the rows before the last of one read. */
  private static final int BYTES_MAX = 16 << 20;

  final Table table;
  private final Sql sql;
  private final List<Column> fields;
  private final List<Column> text;
  private final Map<String, Column> vectors = new TreeMap<>();
  private final String query;
  private int limit = 64;
  private FieldValues values = new FieldValues(MissingNode.getInstance(), true);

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
                .filter(c -> c.isReadable() && !c.isPgvector() && !vectors.containsValue(c))
                .toList()
            : mapping.columns().stream().map(table::column).toList();
    for (Column column :
        Stream.of(fields, text, vectors.values()).flatMap(Collection::stream).toList()) {
      if (!column.isReadable()) {
        throw new UsageException(
            "the publication or the grants withhold the column " + column.quoted());
      }
    }
    if (!text.isEmpty()
        && fields.stream().anyMatch(c -> c.name().equals(TEXT) && !text.contains(c))) {
      throw new UsageException(
          "--text would replace the column \"text\"; add it to --text, or leave it out with --columns");
    }
    var where = new RowCondition(mapping.where());
    // A grant of single columns does not cover those of the system.
    query =
        query(
            where.sql(),
            sql.holds("SELECT has_table_privilege(?::oid, 'SELECT')", table.oid)
                ? "xmin::text"
                : "''::text");
    try {
      where.requireReadable(sql, table);
      read(List.of());
    } catch (SQLException e) {
      if (!mapping.where().isBlank() && String.valueOf(e.getSQLState()).matches("(22|42)...")) {
        throw new UsageException(
            "--where: " + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      }
      throw e;
    }
  }

  /** Sets how values are converted. That is known only once the collection exists. */
  void convertBy(FieldValues chosen) {
    values = chosen;
  }

  /** The fields of the metadata that the text is made of, with the text itself. */
  List<String> textFields() {
    return Stream.concat(Stream.of(TEXT), text.stream().map(Column::name)).toList();
  }

  /** One result for each key, in their order, until the bytes are used up. */
  private String query(String where, String xmin) {
    List<Column> key = table.primaryKey;
    List<Column> read = Stream.concat(fields.stream(), text.stream()).distinct().toList();
    List<Column> vector = List.copyOf(vectors.values());
    return """
    SELECT key, xmin, size, CASE WHEN size <= %1$d THEN fields END%2$s FROM (
      SELECT *, sum(size) OVER (ORDER BY vecraft_n ROWS UNBOUNDED PRECEDING) - size AS before
      FROM unnest(%3$s) WITH ORDINALITY AS vecraft_key (%4$s, vecraft_n)
      LEFT JOIN LATERAL (
        SELECT %12$s AS key, %13$s AS xmin, CASE WHEN 0::int8%5$s <= %1$d THEN (SELECT to_json(r.*)::text FROM (SELECT %6$s) r) END AS fields%7$s
        FROM %8$s WHERE %9$s AND CASE WHEN %9$s THEN %10$s END LIMIT 1) found ON true,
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
            each(key, " AND ", (c, i) -> c.compared() + " = vecraft_key.vecraft_" + i),
            // The CASE keeps PostgreSQL from testing other rows, for which the condition may fail.
            where,
            each(vector, "", (_, i) -> " + coalesce(octet_length(v" + i + "), 0)"),
            printedKey(),
            xmin);
  }

  /** The values of the key as the stream has them. */
  private String printedKey() {
    return "ARRAY["
        + each(table.keyColumns, ", ", (c, _) -> "format('%s', " + c.quoted() + ")")
        + "]";
  }

  private Key key(ResultSet result) throws SQLException {
    return table.key(List.of((String[]) result.getArray(1).getArray()));
  }

  private static String each(
      List<Column> columns, String separator, BiFunction<Column, Integer, String> part) {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> part.apply(columns.get(i), i))
        .collect(joining(separator));
  }

  /**
   * The rows of the first keys, at least one: as many as the bound of bytes allows. A row that is
   * found by one key and has another, by its tenant or its spelling, is returned under that one.
   */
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
    int done =
        sql.inSnapshot(() -> {
          sql.execute("SAVEPOINT reading");
          return read(List.copyOf(asked.entrySet()), rows);
        });
    // PostgreSQL also reads the rows that it leaves out, so the next read asks for what fits.
    limit = done < asked.size() ? done : Math.min(KEYS_MAX, limit + limit / 2 + 1);
    return rows;
  }

  /** Returns how many it has read. One row can fail a query, which is then divided. */
  private int read(List<Map.Entry<Key, List<String>>> asked, Map<Key, Row> rows)
      throws SQLException {
    Object[] arrays =
        IntStream.range(0, table.primaryKey.size())
            .mapToObj(i -> asked.stream().map(one -> one.getValue().get(i)).toArray(String[]::new))
            .toArray();
    List<Map<Key, Row>> found;
    try {
      found =
          sql.list(
              query,
              result -> result.getString(2) == null ? Map.of() : Map.of(key(result), row(result)),
              arrays);
    } catch (SQLException e) {
      if (asked.isEmpty() || !Causes.isOfRow(e)) {
        throw e;
      }
      sql.execute("ROLLBACK TO reading");
      if (asked.size() > 1) {
        int half = asked.size() / 2;
        int done = read(asked.subList(0, half), rows);
        long bytes =
            rows.values().stream()
                .mapToLong(row -> row instanceof Row.Present one ? one.bytes() : 0)
                .sum();
        return done < half || bytes > BYTES_MAX
            ? done
            : done + read(asked.subList(half, asked.size()), rows);
      }
      found = List.of(unreadable(asked.getFirst().getValue(), e));
    }
    for (int i = 0; i < found.size(); i++) {
      rows.putIfAbsent(asked.get(i).getKey(), Row.ABSENT);
      rows.putAll(found.get(i));
    }
    return found.size();
  }

  /** Empty if the values are not even of the key's types, as those of a foreign record. */
  private Map<Key, Row> unreadable(List<String> key, SQLException cause) throws SQLException {
    try {
      List<Key> keys = keys("=", key, 1);
      return keys.isEmpty()
          ? Map.of()
          : Map.of(keys.getFirst(), new Row.Unfit("", Causes.message(cause)));
    } catch (SQLException e) {
      if (!Causes.isOfRow(e)) {
        throw e;
      }
      sql.execute("ROLLBACK TO reading");
      return Map.of();
    }
  }

  private Row row(ResultSet result) throws SQLException {
    String xmin = result.getString(2);
    String json = result.getString(4);
    if (json == null) {
      return new Row.Unfit(xmin, "the row has more than 16 MiB");
    }
    try {
      ObjectNode byName = RestClient.object();
      int position = 5;
      for (Map.Entry<String, Column> vector : vectors.entrySet()) {
        byte[] value = result.getBytes(position++);
        if (value != null) {
          byName.set(vector.getKey(), VectorValues.read(vector.getValue(), value));
        }
      }
      return new Row.Present(
          xmin, metadata(RestClient.JSON.readTree(json)), byName, result.getInt(3));
    } catch (JsonProcessingException | NumberFormatException _) {
      return new Row.Unfit(
          xmin, "a value is nested too deeply, or has a number or a name that is too long");
    } catch (IllegalArgumentException e) {
      return new Row.Unfit(xmin, String.valueOf(e.getMessage()));
    }
  }

  private ObjectNode metadata(JsonNode row) {
    ObjectNode metadata = RestClient.object();
    for (Column column : fields) {
      JsonNode value = values.field(column.name(), row.path(column.name()));
      if (!value.isNull()) {
        metadata.set(column.name(), value);
      }
    }
    String joined =
        text.stream()
            .map(column -> row.path(column.name()))
            .flatMap(values::lines)
            .collect(joining("\n"));
    return joined.isBlank() ? metadata : metadata.put(TEXT, joined);
  }

  /** The next keys in the order of the primary key. */
  List<Key> keysAfter(Optional<Key> last, int count) throws SQLException {
    return keys(">", last.flatMap(table::values).orElse(List.of()), count);
  }

  private List<Key> keys(String operator, List<String> bound, int count) throws SQLException {
    List<Column> order = table.primaryKey;
    String names = each(order, ", ", (c, _) -> "t." + c.compared());
    String condition =
        bound.isEmpty()
            ? "true"
            : "(%s) %s (%s)"
                .formatted(names, operator, each(order, ", ", (c, _) -> "?::text::" + c.keyType()));
    return sql.list(
        "SELECT %s FROM %s t WHERE %s ORDER BY %s LIMIT %d"
            .formatted(printedKey(), table.name, condition, names, count),
        this::key,
        bound.toArray());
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
