package io.vecraft.program.follow;

import io.vecraft.program.failure.UsageException;
import java.sql.SQLException;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The replication slot and the publication of one follower, which have the same name. */
public record Slot(String name) {
  private static final Pattern NAME = Pattern.compile("[a-z0-9_]{1,63}");

  public Slot {
    if (!NAME.matcher(name).matches()) {
      throw new UsageException("--slot has 1 to 63 of a-z, 0-9 and _");
    }
  }

  /** The default. A name that PostgreSQL would refuse gets a hash, so that it stays unique. */
  static Slot of(String collection) {
    String name = "vecraft_" + collection;
    String allowed = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "_");
    return new Slot(
        NAME.matcher(name).matches() ? name : "%.54s_%08x".formatted(allowed, name.hashCode()));
  }

  boolean publishes(Sql sql, Table table) throws SQLException {
    return sql.holds(
        """
        SELECT puballtables OR EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = ?::oid)
        FROM pg_publication p WHERE pubname = ?\
        """,
        table.oid,
        name);
  }

  /** The statement that puts the table into the publication. */
  String publishing(Sql sql, Table table) throws SQLException {
    boolean exists = sql.holds("SELECT true FROM pg_publication WHERE pubname = ?", name);
    return (exists ? "ALTER PUBLICATION %s SET TABLE %s;" : "CREATE PUBLICATION %s FOR TABLE %s;")
        .formatted(Sql.quote(name), table.name);
  }

  /**
   * Creates what is missing. A new slot begins after every stored position, which causes a scan.
   *
   * @param renew whether to skip what the slot holds
   */
  void prepare(Sql sql, Table table, boolean renew, Consumer<String> notes) throws SQLException {
    requireFree(sql);
    boolean published = publishes(sql, table);
    // A slot cannot decode what is older than its publication.
    if (renew
        || !published
        || is(sql, "wal_status = 'lost' OR to_jsonb(s) ->> 'invalidation_reason' <> ''")) {
      dropSlot(sql);
    }
    if (!published) {
      sql.execute(publishing(sql, table));
    }
    if (!is(sql, "true")) {
      notes.accept(
          "Creating the slot " + name + "; this waits for the transactions that are writing.");
      sql.text("SELECT lsn FROM pg_create_logical_replication_slot(?, 'pgoutput')", name);
    }
  }

  /** The stream repeats the commits from here on. */
  long confirmed(Sql sql) throws SQLException {
    return Sql.lsn(
        sql.text("SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = ?", name));
  }

  long retainedBytes(Sql sql) throws SQLException {
    return Long.parseLong(
        sql.text(
            "SELECT coalesce(max(pg_current_wal_lsn() - restart_lsn), 0) FROM pg_replication_slots WHERE slot_name = ?",
            name));
  }

  /** Returns whether there was a slot. */
  boolean drop(Sql sql) throws SQLException {
    requireFree(sql);
    boolean existed = dropSlot(sql);
    String statement = "DROP PUBLICATION IF EXISTS " + Sql.quote(name) + ";";
    if (sql.holds(
        "SELECT NOT pg_has_role(pubowner, 'USAGE') FROM pg_publication WHERE pubname = ?", name)) {
      throw new IllegalStateException(
          "the slot is dropped, but only its owner can drop the publication. Then repeat this command:\n  "
              + statement);
    }
    sql.execute(statement);
    return existed;
  }

  private boolean dropSlot(Sql sql) throws SQLException {
    return !sql.texts(
            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
            name)
        .isEmpty();
  }

  private void requireFree(Sql sql) throws SQLException {
    if (is(sql, "(database, plugin) IS DISTINCT FROM (current_database(), 'pgoutput')")) {
      throw new UsageException(
          "the slot "
              + name
              + " belongs to another database or program; choose a name with --slot");
    }
    if (is(sql, "active")) {
      throw new SQLException("another follower reads the slot " + name + ", and must stop first");
    }
  }

  private boolean is(Sql sql, String condition) throws SQLException {
    return sql.holds(
        "SELECT " + condition + " FROM pg_replication_slots s WHERE slot_name = ?", name);
  }
}
