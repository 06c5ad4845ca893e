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

  /** The names of the columns in the replica identity of the table {@code c}. */
  static final String IDENTITY =
      """
      ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
        AND (relreplident = 'f' OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate
          AND attnum = ANY (indkey[:indnkeyatts - 1])
          AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident))))\
      """;

  /**
   * The column lists that the publication of the first parameter has for the table of the second.
   */
  private static final String LISTS =
      """
      (SELECT prrelid, prattrs FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
       WHERE pubname = ? AND prattrs IS NOT NULL AND prrelid IN (SELECT oid FROM %s c))\
      """
          .formatted(LEAVES);

  /** An extension's type outside the search path would be compared by the operators of text. */
  private static final String COLUMNS =
      """
      SELECT attname, typname, CASE WHEN typcategory NOT IN ('A', 'C') AND (typtype <> 'b' OR pg_type_is_visible(t.oid))
          THEN format_type(t.oid, -1) ELSE '' END,
        atttypmod, attgenerated <> '', has_column_privilege(attrelid, attnum, 'SELECT'),
        NOT EXISTS (SELECT FROM %s l JOIN pg_attribute leaf ON leaf.attrelid = prrelid
          WHERE leaf.attname = a.attname AND leaf.attnum <> ALL (prattrs))
      FROM pg_attribute a, LATERAL (WITH RECURSIVE chain (oid) AS (SELECT atttypid UNION SELECT typbasetype FROM pg_type JOIN chain USING (oid))
        SELECT * FROM pg_type JOIN chain USING (oid) WHERE typtype <> 'd') t
      WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum\
      """
          .formatted(LISTS);

  final long oid;

  /** With its schema, and quoted. */
  final String name;

  final List<Column> columns;
  final List<Column> primaryKey;

  /** The columns of the id, then that of the tenant if there is one. */
  final List<Column> keyColumns;

  private final List<Column> idColumns;

  /** Whether there is a tenant's column outside the primary key. */
  private final boolean hasLooseTenant;

  /** Whether the stream may name a row without its tenant. */
  final boolean needsTenantIndex;

  final List<Leaf> leaves;

  Table(Sql sql, Mapping mapping, String publication) throws SQLException {
    oid = find(sql, mapping.table());
    if (oid == 0) {
      throw new UsageException(
          "--table: the database has no table "
              + mapping.table()
              + "; a view cannot be followed, but docs/guides/postgres.md shows how to join tables");
    }
    name =
        sql.text(
            "SELECT format('%s.%I', relnamespace::regnamespace, relname) FROM pg_class WHERE oid = ?::oid",
            oid);
    columns =
        sql.list(
            COLUMNS,
            row ->
                new Column(
                    row.getString(1),
                    row.getString(2),
                    row.getString(3),
                    row.getInt(4),
                    row.getBoolean(5),
                    row.getBoolean(6),
                    row.getBoolean(7)),
            publication,
            oid,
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
    hasLooseTenant = !primaryKey.containsAll(tenant);
    leaves = leaves(sql);
    needsTenantIndex =
        hasLooseTenant && leaves.stream().anyMatch(leaf -> !leaf.identity.containsAll(tenant));
    for (Column column : keyColumns) {
      if (column.generated() || column.cast().isEmpty()) {
        throw new UsageException(
            "column %s (%s) cannot name a record: a key or tenant must not be an array, a composite, computed from other columns, or of an extension outside the search_path"
                .formatted(column.quoted(), column.type()));
      }
    }
  }

  /** One of the {@link #LEAVES}, with the columns by which the stream names its old rows. */
  record Leaf(String name, boolean isPlain, List<Column> identity) {}

  private List<Leaf> leaves(Sql sql) throws SQLException {
    return sql.list(
        """
        SELECT format('%%s.%%I', relnamespace::regnamespace, relname),
          relkind = 'r' AND relpersistence = 'p' AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid), %s
        FROM %s c ORDER BY 1\
        """
            .formatted(IDENTITY, LEAVES),
        row ->
            new Leaf(
                row.getString(1),
                row.getBoolean(2),
                Stream.of((String[]) row.getArray(3).getArray()).map(this::column).toList()),
        oid);
  }

  /** Takes the name as it is stored, else as SQL would read it. Returns 0 if there is none. */
  static long find(Sql sql, String name) throws SQLException {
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
    return oid.isEmpty() ? 0 : Long.parseLong(oid);
  }

  boolean isSameAs(Table other) {
    return oid == other.oid
        && columns.equals(other.columns)
        && primaryKey.equals(other.primaryKey)
        && leaves.equals(other.leaves);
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
   * their types and grants, partitions, rewrites, and the publication. It sees a rewrite that is
   * newer than the snapshot too. The last three parts are NULL for most tables, whose stored
   * digests stay valid.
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
          (SELECT array_agg((c.oid, pg_relation_filenode(c.oid), relreplident,
              ARRAY(SELECT xmin FROM pg_inherits WHERE c.oid IN (inhrelid, inhparent)),
              ARRAY(SELECT indkey::text FROM pg_index WHERE indrelid = c.oid AND (indisprimary OR indisreplident) ORDER BY 1))
            ORDER BY c.oid) FROM %s c),
          (SELECT (xmin, ARRAY(SELECT oid FROM pg_publication_rel WHERE prpubid = p.oid ORDER BY oid))
            FROM pg_publication p WHERE pubname = ?),
          (SELECT array_agg(prattrs::text ORDER BY prrelid) FROM %s l),
          (SELECT array_agg(attnum ORDER BY attnum) FROM pg_attribute
            WHERE attrelid = ?::oid AND attnum > 0 AND NOT has_column_privilege(attrelid, attnum, 'SELECT')),
          (WITH RECURSIVE used (oid, nested) AS (SELECT atttypid, false FROM pg_attribute WHERE attrelid = ?::oid AND attnum > 0
              UNION SELECT part, true FROM used JOIN pg_type t USING (oid), unnest(ARRAY[typelem, typbasetype]
                || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0)
                || ARRAY(SELECT rngsubtype FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid))) part)
            SELECT array_agg((ARRAY(SELECT enumlabel FROM pg_enum e WHERE enumtypid = t.oid ORDER BY e.oid),
              ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0 ORDER BY attnum)) ORDER BY t.oid)
            FROM used JOIN pg_type t USING (oid) WHERE typtype = 'c' OR typtype = 'e' AND nested)), 'UTF8')), 'hex')\
        """
            .formatted(LEAVES, LISTS),
        name,
        oid,
        oid,
        oid,
        publication,
        publication,
        oid,
        oid,
        oid);
  }

  /**
   * The key of the row that has these values in its {@link #keyColumns}. A loose tenant may be
   * missing.
   */
  Key key(List<String> printed) {
    List<String> values =
        IntStream.range(0, printed.size())
            .mapToObj(i -> keyColumns.get(i).inId(printed.get(i)))
            .toList();
    String tenant = values.size() > idColumns.size() ? values.getLast() : null;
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

  /** The values of the {@link #primaryKey}; empty for a record that no row can have made. */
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
    if (!hasLooseTenant) {
      Optional.ofNullable(key.tenant()).ifPresent(values::add);
    }
    boolean fits =
        values.size() == keyColumns.size() - (hasLooseTenant ? 1 : 0)
            && IntStream.range(0, values.size())
                .allMatch(i -> keyColumns.get(i).canHold(values.get(i)));
    return fits
        ? Optional.of(primaryKey.stream().map(c -> values.get(keyColumns.indexOf(c))).toList())
        : Optional.empty();
  }
}
