package io.vecraft.program.follow;

import io.vecraft.program.failure.UsageException;
import java.sql.SQLException;
import java.util.Locale;
import java.util.regex.Pattern;

/** A replication slot. {@link Claim} decides whether the follower may touch it. */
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

  /** Another process reads the slot. */
  static final class Busy extends SQLException {
    private static final long serialVersionUID = 1L;

    Busy(String name) {
      super("another follower reads the slot " + name + ", and must stop first");
    }
  }

  boolean exists(Sql sql) throws SQLException {
    return is(sql, "true");
  }

  boolean isLost(Sql sql) throws SQLException {
    return is(sql, "wal_status = 'lost' OR to_jsonb(s) ->> 'invalidation_reason' <> ''");
  }

  /** A new slot begins after every stored position, which causes a scan. */
  void create(Sql sql) throws SQLException {
    sql.text("SELECT lsn FROM pg_create_logical_replication_slot(?, 'pgoutput')", name);
  }

  /** Lets PostgreSQL remove the WAL before a position, while no process reads the slot. */
  void advance(Sql sql, long lsn) throws SQLException {
    if (lsn > confirmed(sql)) {
      sql.text("SELECT end_lsn FROM pg_replication_slot_advance(?, ?::pg_lsn)", name, Sql.lsn(lsn));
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

  void drop(Sql sql) throws SQLException {
    sql.texts(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
        name);
  }

  void requireFree(Sql sql) throws SQLException {
    if (is(sql, "(database, plugin) IS DISTINCT FROM (current_database(), 'pgoutput')")) {
      throw new UsageException(
          "the slot "
              + name
              + " belongs to another database or program; choose a name with --slot");
    }
    if (is(sql, "active")) {
      throw new Busy(name);
    }
  }

  private boolean is(Sql sql, String condition) throws SQLException {
    return sql.holds(
        "SELECT " + condition + " FROM pg_replication_slots s WHERE slot_name = ?", name);
  }
}
