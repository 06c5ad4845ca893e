package io.vecraft.program.follow;

import static java.util.stream.Collectors.joining;

import io.vecraft.program.failure.UsageException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Checks PostgreSQL before anything is created, and names all that is missing with its SQL. */
final class Prerequisites {
  private final Sql sql;
  private final Table table;
  private final List<String> missing = new ArrayList<>();

  private Prerequisites(Sql sql, Table table) {
    this.sql = sql;
    this.table = table;
  }

  static void require(Sql sql, Table table, Slot slot, boolean unboundedWal) throws SQLException {
    if (!sql.holds(
        "SELECT current_setting('server_version_num')::int >= 150000 AND NOT pg_is_in_recovery()")) {
      throw new UsageException("--source must be a primary of PostgreSQL 15 or later");
    }
    var all = new Prerequisites(sql, table);
    all.server(unboundedWal);
    all.rights();
    all.identities();
    all.publication(slot);
    if (!all.missing.isEmpty()) {
      throw new UsageException(
          "PostgreSQL is not prepared for following "
              + table.name
              + ":\n"
              + String.join("\n", all.missing));
    }
  }

  private void need(boolean met, String reason, String... statements) {
    if (!met) {
      missing.add("-- " + reason.replaceAll("\\R", " "));
      missing.addAll(List.of(statements));
    }
  }

  private void server(boolean unboundedWal) throws SQLException {
    need(
        sql.text("SHOW wal_level").equals("logical"),
        "The WAL must name changed rows. Restart PostgreSQL after this:",
        "ALTER SYSTEM SET wal_level = logical;");
    need(
        unboundedWal || !sql.text("SHOW max_slot_wal_keep_size").equals("-1"),
        "A stopped follower would fill the disk with WAL. Set a bound, or give --allow-unbounded-wal:",
        "ALTER SYSTEM SET max_slot_wal_keep_size = '10GB';",
        "SELECT pg_reload_conf();");
  }

  private void rights() throws SQLException {
    String user = sql.text("SELECT quote_ident(current_user)");
    String schema =
        sql.text("SELECT relnamespace::regnamespace FROM pg_class WHERE oid = ?::oid", table.oid);
    need(
        sql.holds(
            """
            SELECT rolname = current_user AND (rolreplication OR rolsuper)
              OR rolname = 'rds_replication' AND pg_has_role(oid, 'USAGE') FROM pg_roles\
            """),
        "The user must read the replication stream:",
        "ALTER ROLE " + user + " REPLICATION;");
    need(
        sql.holds("SELECT has_schema_privilege(?::regnamespace::oid, 'USAGE')", schema),
        "The user must see the schema:",
        "GRANT USAGE ON SCHEMA " + schema + " TO " + user + ";");
    need(
        sql.holds("SELECT has_table_privilege(?::oid, 'SELECT')", table.oid),
        "The user must read the table:",
        "GRANT SELECT ON " + table.name + " TO " + user + ";");
    need(
        !sql.holds("SELECT row_security_active(?::oid)", table.oid),
        "Row security would hide rows from the user:",
        "ALTER ROLE " + user + " BYPASSRLS;");
  }

  /** A table that is published without a usable identity refuses the application's updates. */
  private void identities() throws SQLException {
    record Leaf(String name, String index, boolean isPlain, List<String> identity) {}
    List<Column> key = table.keyColumns.stream().distinct().toList();
    for (Column column : key) {
      need(
          column.notNull(),
          "Every row needs a tenant:",
          "ALTER TABLE %s ALTER %s SET NOT NULL;".formatted(table.name, column.quoted()));
    }
    boolean refusesGenerated =
        sql.holds("SELECT current_setting('server_version_num')::int >= 180000");
    List<Leaf> leaves =
        sql.list(
            """
            SELECT format('%%s.%%I', relnamespace::regnamespace, relname), 'vecraft_identity_' || c.oid,
              relkind = 'r' AND relpersistence = 'p' AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid),
              ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
                AND (relreplident = 'f' OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid AND indimmediate
                  AND attnum = ANY (indkey[:indnkeyatts - 1])
                  AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident))))
            FROM %s c ORDER BY 1\
            """
                .formatted(Table.LEAVES),
            row ->
                new Leaf(
                    row.getString(1),
                    row.getString(2),
                    row.getBoolean(3),
                    List.of((String[]) row.getArray(4).getArray())),
            table.oid);
    String names = key.stream().map(Column::quoted).collect(joining(", "));
    for (Leaf leaf : leaves) {
      List<Column> identity = leaf.identity.stream().map(table::column).toList();
      need(
          leaf.isPlain,
          leaf.name
              + " cannot be followed: it is unlogged or foreign, or other tables inherit from it.");
      need(
          identity.containsAll(key)
              && !(refusesGenerated && identity.stream().anyMatch(Column::generated)),
          "The replica identity of %s must have %s, and no generated column:"
              .formatted(leaf.name, names),
          "CREATE UNIQUE INDEX CONCURRENTLY %s ON %s (%s);".formatted(leaf.index, leaf.name, names),
          "ALTER TABLE %s REPLICA IDENTITY USING INDEX %s;".formatted(leaf.name, leaf.index));
    }
  }

  private void publication(Slot slot) throws SQLException {
    need(
        slot.publishes(sql, table)
            || sql.holds(
                """
                SELECT pg_has_role(relowner, 'USAGE') AND coalesce((SELECT pg_has_role(pubowner, 'USAGE') FROM pg_publication WHERE pubname = ?),
                  has_database_privilege(current_database(), 'CREATE')) FROM pg_class WHERE oid = ?::oid\
                """,
                slot.name(),
                table.oid),
        "The user may not publish the table. Its owner can:",
        slot.publishing(sql, table));
    need(
        !sql.holds(
            "SELECT pubviaroot OR NOT (pubinsert AND pubupdate AND pubdelete AND pubtruncate) FROM pg_publication WHERE pubname = ?",
            slot.name()),
        "The publication must have every change of every partition:",
        "ALTER PUBLICATION %s SET (publish = 'insert, update, delete, truncate', publish_via_partition_root = false);"
            .formatted(Sql.quote(slot.name())));
    need(
        !sql.holds(
            """
            SELECT rowfilter IS NOT NULL OR NOT attnames::text[] @> ?::text[] FROM pg_publication_tables JOIN %s c
              ON relname = tablename AND relnamespace = quote_ident(schemaname)::regnamespace WHERE pubname = ?\
            """
                .formatted(Table.LEAVES),
            table.keyColumns.stream().map(Column::name).toArray(String[]::new),
            table.oid,
            slot.name()),
        "The publication must have the keys of all rows; --where chooses rows:",
        slot.publishing(sql, table));
  }
}
