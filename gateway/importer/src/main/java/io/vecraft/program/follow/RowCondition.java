package io.vecraft.program.follow;

import static java.util.stream.Collectors.joining;

import java.sql.SQLException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The condition of {@code --where}. */
record RowCondition(String text) {
  private static final String QUOTED = "--.*|/\\*(?s:.*?)\\*/|'[^']*'|\"[^\"]*\"";
  private static final Pattern QUOTED_OR_MARK = Pattern.compile(QUOTED + "|\\?");
  private static final Pattern WORD = Pattern.compile("(?U)(" + QUOTED + "|\\w+)(\\s*\\()?");
  private static final Pattern BEYOND_ROW =
      Pattern.compile(
          "(?i)select|table|current_(date|time|timestamp)|localtime(stamp)?|'\\s*(now|today|tomorrow|yesterday)\\s*'");

  /** In parentheses. The driver would take an operator of jsonb for a parameter. */
  String sql() {
    return text.isBlank()
        ? "true"
        : "("
            + QUOTED_OR_MARK
                .matcher(text)
                .replaceAll(found -> found.group().equals("?") ? "??" : "$0")
            + "\n)";
  }

  /** Fails if it names a column that the follower may not read. */
  void requireReadable(Sql sql, Table table) throws SQLException {
    if (!table.columns.stream().allMatch(Column::isReadable)) {
      sql.texts(
          "SELECT 1 FROM (SELECT %s FROM %s) %s WHERE %s LIMIT 0"
              .formatted(
                  table.columns.stream()
                      .filter(Column::isReadable)
                      .map(Column::quoted)
                      .collect(joining(", ")),
                  table.name,
                  sql.text(
                      "SELECT quote_ident(relname) FROM pg_class WHERE oid = ?::oid", table.oid),
                  sql()));
    }
  }

  /** A warning if its result may change while the row does not. */
  Optional<String> warning(Sql sql) throws SQLException {
    for (Matcher word = WORD.matcher(text); word.find(); ) {
      String name = word.group(1);
      if (BEYOND_ROW.matcher(name).matches() || (word.group(2) != null && mayChange(sql, name))) {
        return Optional.of(
            ("--where has %s, so it may depend on the time or on other tables. It is tested only when a row changes, and in a scan:"
                    + " until then a record stays or is missing. Filter by such a condition in searches instead")
                .formatted(name));
      }
    }
    return Optional.empty();
  }

  /**
   * Most stable functions of PostgreSQL that take arguments depend only on settings, which are
   * fixed.
   */
  private static boolean mayChange(Sql sql, String function) throws SQLException {
    return sql.holds(
        """
        SELECT provolatile = 'v' OR provolatile = 's' AND (pronargs = 0 OR pronamespace <> 'pg_catalog'::regnamespace
          OR proname ~ '^(age$|current_|has_|pg_)') FROM pg_proc WHERE proname = ?\
        """,
        function.startsWith("\"") ? function.replace("\"", "") : function.toLowerCase(Locale.ROOT));
  }
}
