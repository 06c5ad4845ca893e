package io.vecraft.program.follow;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The followed table as the catalog of PostgreSQL describes it, and the keys of its rows. */
final class Table {
  /**
   * The tables with the rows of the table whose oid is the parameter: itself, or its partitions.
   */
  static final String LEAVES =
      """
      (SELECT c.* FROM (SELECT ?::oid AS root) r, LATERAL (SELECT root AS oid UNION SELECT relid FROM pg_partition_tree(root)) t
       JOIN pg_class c ON c.oid = t.oid WHERE c.relkind <> 'p')\
      """;

  final long oid;

  /** With its schema, and quoted. */
  final String name;

  final List<Column> columns;
  final List<Column> primaryKey;

  /** The columns of the id, then that of the tenant if there is one. */
  final List<Column> keyColumns;

  private final List<Column> idColumns;

  Table(Sql sql, Mapping mapping) throws SQLException {
    oid = find(sql, mapping.table());
    name =
        sql.text(
            "SELECT format('%s.%I', relnamespace::regnamespace, relname) FROM pg_class WHERE oid = ?::oid",
            oid);
    columns =
        sql.list(
            """
            SELECT attname, coalesce(base.typname, t.typname), atttypmod, attnotnull, attgenerated <> ''
            FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_type base ON base.oid = t.typbasetype
            WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum\
            """,
            row ->
                new Column(
                    row.getString(1),
                    row.getString(2),
                    row.getInt(3),
                    row.getBoolean(4),
                    row.getBoolean(5)),
            oid);
    primaryKey =
        sql
            .texts(
                """
                SELECT attname FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
                WHERE conrelid = ?::oid AND contype = 'p' ORDER BY array_position(conkey, attnum)\
                """,
                oid)
            .stream()
            .map(this::column)
            .toList();
    if (primaryKey.isEmpty()) {
      throw new UsageException(
          "%s has no primary key:%n  ALTER TABLE %1$s ADD PRIMARY KEY (COLUMN);".formatted(name));
    }
    List<Column> tenant =
        mapping.tenant().isEmpty() ? List.of() : List.of(column(mapping.tenant()));
    idColumns =
        primaryKey.equals(tenant)
            ? primaryKey
            : primaryKey.stream().filter(c -> !tenant.contains(c)).toList();
    keyColumns = Stream.concat(idColumns.stream(), tenant.stream()).toList();
    for (Column column : keyColumns) {
      if (column.generated() || !(column.isInteger() || column.isText() || column.is("uuid"))) {
        throw new UsageException(
            "column %s (%s) cannot name a record: keys and tenants are integers, UUIDs or texts, and not computed from other columns"
                .formatted(column.quoted(), column.type()));
      }
    }
  }

  /** Takes the name as it is stored, else as SQL would read it. */
  private static long find(Sql sql, String name) throws SQLException {
    String oid =
        sql.text(
            """
            SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, (SELECT ?::text AS given) g,
              LATERAL (VALUES (1, relname::text, nspname || '.' || relname, given),
                (2, quote_ident(relname), format('%I.%I', nspname, relname), given),
                (3, relname::text, nspname || '.' || relname, lower(given))) spelling (rank, short, whole, wanted)
            WHERE relkind IN ('r', 'p') AND (whole = wanted OR short = wanted AND pg_table_is_visible(c.oid)) ORDER BY rank\
            """,
            name);
    if (oid.isEmpty()) {
      throw new UsageException(
          "--table: the database has no table " + name + "; a view cannot be followed");
    }
    return Long.parseLong(oid);
  }

  Column column(String wanted) {
    return Stream.of(wanted, wanted.strip().toLowerCase(Locale.ROOT))
        .flatMap(spelling -> columns.stream().filter(column -> column.name().equals(spelling)))
        .findFirst()
        .orElseThrow(() ->
            new UsageException(
                "%s has no column %s, but %s"
                    .formatted(
                        name,
                        Sql.quote(wanted),
                        columns.stream().map(Column::name).collect(joining(", ")))));
  }

  /**
   * A digest of what changes rows, or their way into the stream, without a message in it: columns,
   * labels of enums, partitions, rewrites, and the publication.
   */
  String fingerprint(Sql sql, String publication) throws SQLException {
    // A prepared query of PostgreSQL 15 may not notice that its user has lost BYPASSRLS.
    return sql.text(
        """
        SELECT encode(sha256(convert_to(concat_ws('|', to_regclass(?)::oid, nullif(row_security_active(?::oid), false),
          (SELECT array_agg((attnum, attname, atttypid, atttypmod,
              ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = atttypid ORDER BY oid),
              (SELECT oid FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum AND attgenerated <> '')) ORDER BY attnum)
            FROM pg_attribute WHERE attrelid = ?::oid AND attnum > 0),
          (SELECT array_agg((c.oid, relfilenode, relreplident,
              ARRAY(SELECT xmin FROM pg_inherits WHERE c.oid IN (inhrelid, inhparent)),
              ARRAY(SELECT indkey::text FROM pg_index WHERE indrelid = c.oid AND (indisprimary OR indisreplident) ORDER BY 1))
            ORDER BY c.oid) FROM %s c),
          (SELECT (xmin, ARRAY(SELECT oid FROM pg_publication_rel WHERE prpubid = p.oid ORDER BY oid))
            FROM pg_publication p WHERE pubname = ?)), 'UTF8')), 'hex')\
        """
            .formatted(LEAVES),
        name,
        oid,
        oid,
        oid,
        publication);
  }

  /** The key of the row that has these values in its {@link #keyColumns}. */
  Key key(List<String> values) {
    String tenant = keyColumns.size() > idColumns.size() ? values.getLast() : null;
    if (idColumns.size() == 1) {
      return new Key(tenant, values.getFirst());
    }
    ArrayNode id = RestClient.JSON.createArrayNode();
    for (int i = 0; i < idColumns.size(); i++) {
      String value = values.get(i);
      Column column = idColumns.get(i);
      id.add(
          column.isInteger() && column.canHold(value)
              ? id.numberNode(Long.parseLong(value))
              : id.textNode(value));
    }
    return new Key(tenant, id.toString());
  }

  /** The reverse of {@link #key}; empty for a record that no row can have made. */
  Optional<List<String>> values(Key key) {
    var values = new ArrayList<String>();
    try {
      if (idColumns.size() == 1) {
        values.add(key.id());
      } else {
        RestClient.JSON.readTree(key.id()).forEach(value -> values.add(value.asText()));
      }
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
    Optional.ofNullable(key.tenant()).ifPresent(values::add);
    boolean fits =
        values.size() == keyColumns.size()
            && IntStream.range(0, values.size())
                .allMatch(i -> keyColumns.get(i).canHold(values.get(i)))
            && key(values).equals(key);
    return fits ? Optional.of(values) : Optional.empty();
  }
}
