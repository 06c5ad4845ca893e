package io.vecraft.program.follow;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.postgresql.replication.LogSequenceNumber;

/** A connection to PostgreSQL. Values are parameters, and names pass {@link #quote}. */
record Sql(Connection connection) implements AutoCloseable {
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
    try (Statement statement = connection.createStatement()) {
      statement.execute(statements);
    }
  }

  <T> List<T> list(String query, RowReader<T> reader, Object... parameters) throws SQLException {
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
