package io.vecraft.program.follow;

import static java.util.stream.Collectors.joining;

import io.vecraft.program.failure.UsageException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks PostgreSQL before anything is created, and names all that is missing with its SQL. */
final class Prerequisites {
  private final Sql sql;
  private final Table table;
  private final List<String> missing = new ArrayList<>();

  private Prerequisites(Sql sql, Table table) {
    this.sql = sql;
    this.table = table;
  }

  static void requirePrimary(Sql sql) throws SQLException {
    if (!sql.holds(
        "SELECT current_setting('server_version_num')::int >= 150000 AND NOT pg_is_in_recovery()")) {
      throw new UsageException("--source must be a primary of PostgreSQL 15 or later");
    }
  }

  static void require(Sql sql, Table table, Claim claim, Follower.Settings settings)
      throws SQLException {
    var all = new Prerequisites(sql, table);
    all.server(settings.unboundedWal(), claim.slot);
    all.rights();
    all.columns(settings.mapping());
    all.identities();
    all.publication(claim.publication(table.oid));
    if (!all.missing.isEmpty()) {
      throw new UsageException(
          "PostgreSQL is not prepared for following "
              + table.name
              + ":\n"
              + String.join("\n", all.missing));
    }
  }

  /** What does not prevent following, and may not be intended. */
  static List<String> warnings(Sql sql, Table table, Mapping mapping) throws SQLException {
    var warnings = new ArrayList<String>();
    new RowCondition(mapping.where()).warning(sql).ifPresent(warnings::add);
    String withheld = names(table.columns.stream().filter(column -> !column.isReadable()));
    if (mapping.columns().isEmpty() && !withheld.isEmpty()) {
      warnings.add("the records lack what the publication or the grants withhold: " + withheld);
    }
    if (sql.holds(
        "SELECT indisreplident AND indexrelid::regclass::text ~ 'vecraft_identity_' FROM pg_index JOIN %s c ON c.oid = indrelid"
            .formatted(Table.LEAVES),
        table.oid)) {
      warnings.add(
          "the index vecraft_identity_N is no longer needed; set REPLICA IDENTITY DEFAULT before you drop it, or the application's updates fail");
    }
    return warnings;
  }

  private void need(boolean met, String reason, String... statements) {
    if (!met) {
      missing.add("-- " + reason.replaceAll("\\R", " "));
      missing.addAll(List.of(statements));
    }
  }

  private void server(boolean unboundedWal, Slot slot) throws SQLException {
    need(
        slot.exists(sql)
            || sql.holds(
                "SELECT count(*) < current_setting('max_replication_slots')::int FROM pg_replication_slots"),
        "All replication slots are taken. Raise max_replication_slots, and restart PostgreSQL.");
    need(
        sql.text("SHOW wal_level").equals("logical"),
        "The WAL must name changed rows. Restart PostgreSQL after this:",
        "ALTER SYSTEM SET wal_level = logical;");
    need(
        unboundedWal || !sql.text("SHOW max_slot_wal_keep_size").equals("-1"),
        "A stopped follower would fill the disk with WAL. Give --allow-unbounded-wal, or set a bound. It holds for every slot: a standby or subscriber that falls further behind must be rebuilt.",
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
        "The user must read the replication stream, which has the changes of all tables:",
        "ALTER ROLE " + user + " REPLICATION;");
    need(
        sql.holds("SELECT has_schema_privilege(?::regnamespace::oid, 'USAGE')", schema),
        "The user must see the schema:",
        "GRANT USAGE ON SCHEMA " + schema + " TO " + user + ";");

    need(
        !sql.holds("SELECT row_security_active(?::oid)", table.oid),
        "Row security would hide rows. This lifts it in all tables, so first make sure that the application has another user:",
        "ALTER ROLE " + user + " BYPASSRLS;");
  }

  private void columns(Mapping mapping) throws SQLException {
    List<Column> needed =
        Stream.concat(
                table.keyColumns.stream(),
                Stream.of(mapping.columns(), mapping.text(), mapping.vectors().values())
                    .flatMap(Collection::stream)
                    .map(table::column))
            .distinct()
            .toList();
    String denied = names(needed.stream().filter(column -> !column.granted()));
    boolean byColumn =
        !mapping.columns().isEmpty() || table.columns.stream().anyMatch(Column::granted);
    need(
        denied.isEmpty(),
        "The user must read what it copies:",
        "GRANT SELECT%s ON %s TO %s;"
            .formatted(
                byColumn ? " (" + denied + ")" : "",
                table.name,
                sql.text("SELECT quote_ident(current_user)")));
    String withheld = names(needed.stream().filter(column -> !column.published()));
    need(
        withheld.isEmpty(),
        "The publication withholds %s. Leave that out of the options, or have the table's owner publish it."
            .formatted(withheld));
  }

  private static String names(Stream<Column> columns) {
    return columns.map(Column::quoted).collect(joining(", "));
  }

  /** A table that is published without a usable identity refuses the application's updates. */
  private void identities() throws SQLException {
    boolean refusesGenerated =
        sql.holds("SELECT current_setting('server_version_num')::int >= 180000");
    boolean isDeferrable =
        sql.holds(
            "SELECT condeferrable FROM pg_constraint WHERE conrelid = ?::oid AND contype = 'p'",
            table.oid);
    Predicate<List<Column>> isUsable =
        identity ->
            identity.containsAll(table.primaryKey)
                && identity.stream()
                    .allMatch(
                        column -> column.published() && !(refusesGenerated && column.generated()));
    for (Table.Leaf leaf : table.leaves) {
      need(
          leaf.isPlain(),
          leaf.name()
              + " cannot be followed: it is unlogged or foreign, or other tables inherit from it.");
      if (isDeferrable && !isUsable.test(table.columns)) {
        need(
            isUsable.test(leaf.identity()),
            leaf.name() + " needs a primary key that is not deferrable.");
      } else {
        need(
            isUsable.test(leaf.identity()),
            "The replica identity of %s must have the primary key, and no generated or withheld column. Other readers of its changes then get that identity too:"
                .formatted(leaf.name()),
            "ALTER TABLE %s REPLICA IDENTITY %s;"
                .formatted(leaf.name(), isDeferrable ? "FULL" : "DEFAULT"));
      }
    }
  }

  private void publication(Publication publication) throws SQLException {
    String name = Sql.quote(publication.name());
    if (!publication.hasTable() && publication.origin() != Publication.Origin.OWN) {
      need(
          false,
          "The publication %s is not the follower's own, and lacks the table. Have its owner publish the table there, or choose another name with --slot."
              .formatted(name));
      return;
    }
    need(
        publication.hasTable()
            || (publication.mayChange()
                && sql.holds(
                    "SELECT pg_has_role(relowner, 'USAGE') FROM pg_class WHERE oid = ?::oid",
                    table.oid)),
        "The user may not publish the table. Its owner can:",
        publication.adding(table));
    boolean hasAllChanges =
        !sql.holds(
            "SELECT pubviaroot OR NOT (pubinsert AND pubupdate AND pubdelete AND pubtruncate) FROM pg_publication WHERE pubname = ?",
            publication.name());
    boolean hasAllRows =
        !sql.holds(
            """
            SELECT prqual IS NOT NULL FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
              JOIN %s c ON c.oid = prrelid WHERE pubname = ?\
            """
                .formatted(Table.LEAVES),
            table.oid,
            publication.name());
    if (publication.hasOthers()) {
      need(
          hasAllChanges && hasAllRows,
          "The publication %s leaves changes out, and has other tables too. Choose another name with --slot."
              .formatted(name));
      return;
    }
    need(
        hasAllChanges,
        "The publication must have every change of every partition. If no other program reads it:",
        "ALTER PUBLICATION %s SET (publish = 'insert, update, delete, truncate', publish_via_partition_root = false);"
            .formatted(name));
    String list =
        publication.origin() == Publication.Origin.LIMITED
            ? " (" + names(table.columns.stream().filter(Column::published)) + ")"
            : "";
    need(
        hasAllRows,
        "The publication must have the keys of all rows; --where chooses rows. If no other program reads it:",
        "ALTER PUBLICATION %s SET TABLE %s%s;".formatted(name, table.name, list));
  }
}
