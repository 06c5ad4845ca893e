package io.vecraft.program.follow;

import io.vecraft.program.failure.UsageException;
import java.sql.SQLException;

/** The WAL senders that PostgreSQL has started for this process, one after the other. */
final class Senders {
  /** A process id alone may have been given to another program's session since. */
  private static final String IDENTITY = "pid || ' ' || extract(epoch FROM backend_start)";

  private static final int POLLS = 100;
  private static final long POLL_MS = 10;

  private final Source source;
  private volatile String last = "";

  Senders(Source source) {
    this.source = source;
  }

  /** Tries a connection before anything is created. */
  void require(Sql ordinary) throws SQLException {
    try {
      source.replicate().close();
    } catch (SQLException e) {
      if (ordinary.isProxied()) {
        throw new UsageException(
            "--source is a connection pooler, such as PgBouncer, and does not pass replication on. Give the address of PostgreSQL itself. The pooler answered: "
                + Causes.message(e));
      }
      throw e;
    }
  }

  Sql connect() throws SQLException {
    Sql sql = source.replicate();
    try {
      last = sql.text("SELECT " + IDENTITY + " FROM pg_stat_activity WHERE pid = pg_backend_pid()");
      return sql;
    } catch (SQLException e) {
      sql.close();
      throw e;
    }
  }

  /** Waits until the last one has ended. Behind a broken network it would keep the slot. */
  void endLast(Sql sql) throws SQLException, InterruptedException {
    String from = " FROM pg_stat_activity WHERE " + IDENTITY + " = ?";
    for (int i = 0; i < POLLS; i++) {
      if (!sql.holds("SELECT true" + from, last)) {
        return;
      }
      Thread.sleep(POLL_MS);
    }
    sql.text("SELECT pg_terminate_backend(pid, 5000)" + from, last);
  }
}
