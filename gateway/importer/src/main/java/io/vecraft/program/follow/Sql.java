package io.vecraft.program.follow;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;

/**
 * A connection to PostgreSQL. Values are parameters, and names pass {@link #quote}. A pooler may
 * lend the session to the application next, so no setting outlives its transaction.
 */
final class Sql implements AutoCloseable {
  private static final long IDLE = Long.MIN_VALUE;

  /** Several statements. */
  interface Work<T> {
    T run() throws SQLException;
  }

  private final Connection connection;
  private final List<String> settings;
  private boolean inTransaction;
  private volatile long busySince = IDLE;

  /**
   * @param settings if there are any, each query runs in a read-only transaction that has them
   */
  Sql(Connection connection, List<String> settings) {
    this.connection = connection;
    this.settings = settings;
  }

  Connection connection() {
    return connection;
  }

  /** Whether a proxy has answered the login, with a process id of its own making. */
  boolean isProxied() throws SQLException {
    return !holds(
        "SELECT pg_backend_pid() = ?", connection.unwrap(PGConnection.class).getBackendPID());
  }

  /** For how long the present statement has been running. Any thread may ask. */
  Duration busy() {
    long since = busySince;
    return since == IDLE ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
  }

  /** Runs the work in the open transaction, or else in a new one. */
  <T> T inSnapshot(Work<T> work) throws SQLException {
    if (inTransaction) {
      return work.run();
    }
    inTransaction = true;
    try {
      execute(
          "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL "
              + String.join("; SET LOCAL ", settings));
      return work.run();
    } finally {
      inTransaction = false;
      if (!connection.isClosed()) {
        // After an error this rolls back.
        execute("COMMIT");
      }
    }
  }

  /** Reads the current row of a result. */
  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  static long lsn(String text) {
    return LogSequenceNumber.valueOf(text).asLong();
  }

  static String lsn(long position) {
    return LogSequenceNumber.valueOf(position).asString();
  }

  void execute(String statements) throws SQLException {
    busySince = System.nanoTime();
    try (Statement statement = connection.createStatement()) {
      statement.execute(statements);
    } finally {
      busySince = IDLE;
    }
  }

  <T> List<T> list(String query, RowReader<T> reader, Object... parameters) throws SQLException {
    if (!settings.isEmpty() && !inTransaction) {
      return inSnapshot(() -> list(query, reader, parameters));
    }
    busySince = System.nanoTime();
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      var rows = new ArrayList<T>();
      try (ResultSet result = statement.executeQuery()) {
        while (result.next()) {
          rows.add(reader.read(result));
        }
      }
      return rows;
    } finally {
      busySince = IDLE;
    }
  }

  List<String> texts(String query, Object... parameters) throws SQLException {
    return list(query, row -> Objects.requireNonNullElse(row.getString(1), ""), parameters);
  }

  /** The first value; empty for NULL and without a row. */
  String text(String query, Object... parameters) throws SQLException {
    return texts(query, parameters).stream().findFirst().orElse("");
  }

  /** False for NULL and without a row. */
  boolean holds(String query, Object... parameters) throws SQLException {
    return list(query, row -> row.getBoolean(1), parameters).contains(true);
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
