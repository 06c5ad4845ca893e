package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.program.failure.UsageException;
import java.net.URLDecoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.postgresql.Driver;

/**
 * Where PostgreSQL is, and how to log in. No message repeats the URL, which may hold a password.
 */
public final class Source {
  private static final Pattern URL =
      Pattern.compile(
          "(?:jdbc:)?postgres(?:ql)?://(?:(?<user>[^:/?]*)(?::(?<password>[^/?]*))?@)?"
              + "(?<hosts>[\\w.,:\\[\\]-]+)/(?<database>[^?@]+)(?:\\?(?<query>.*))?");

  /** The parameters of libpq that are supported, with their names in the driver. */
  private static final Map<String, String> PARAMETERS =
      Map.of(
          "user",
          "user",
          "password",
          "password",
          "sslmode",
          "sslmode",
          "sslrootcert",
          "sslrootcert",
          "sslcert",
          "sslcert",
          "sslkey",
          "sslkey",
          "options",
          "options",
          "channel_binding",
          "channelBinding",
          "connect_timeout",
          "connectTimeout",
          "application_name",
          "ApplicationName");

  private final String address;
  private final Map<String, String> settings = new HashMap<>();

  /**
   * @param isPublic whether other users of the machine can read the URL
   * @param password used if the URL has none
   */
  public Source(String url, boolean isPublic, Optional<String> password) {
    Matcher parts = URL.matcher(url.strip());
    if (!parts.matches()) {
      throw new UsageException("--source must look like postgresql://USER@HOST:PORT/DATABASE");
    }
    address =
        "jdbc:postgresql://"
            + parts.group("hosts")
            + "/"
            + parts.group("database").replace("+", "%2B");
    settings.putAll(
        Map.of("ApplicationName", "vecraft follow", "tcpKeepAlive", "true", "loginTimeout", "30"));
    if (parts.group("hosts").contains(",")) {
      settings.put("targetServerType", "primary");
    }
    for (String name : List.of("user", "sslmode", "sslrootcert", "sslcert", "sslkey")) {
      Optional.ofNullable(System.getenv("PG" + name.toUpperCase(Locale.ROOT)))
          .ifPresent(value -> settings.put(name, value));
    }
    for (String name : List.of("user", "password")) {
      Optional.ofNullable(parts.group(name)).ifPresent(value -> settings.put(name, decode(value)));
    }
    Stream.ofNullable(parts.group("query"))
        .flatMap(query -> Stream.of(query.split("&")))
        .forEach(this::set);
    if (isPublic && settings.containsKey("password")) {
      throw new UsageException(
          "--source has a password, which the list of processes shows; use --password-file or PGPASSWORD");
    }
    password.ifPresent(value -> settings.putIfAbsent("password", value));
    // These two rules of libpq are unknown to the driver.
    if (settings.remove("sslrootcert", "system")) {
      settings.putAll(
          Map.of(
              "sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory", "sslmode", "verify-full"));
    } else if (settings.containsKey("sslrootcert")) {
      settings.replace("sslmode", "require", "verify-ca");
    }
  }

  private void set(String parameter) {
    String[] pair = parameter.split("=", 2);
    String name = PARAMETERS.get(pair[0]);
    if (name == null || pair.length < 2) {
      throw new UsageException(
          "--source takes only these parameters: "
              + String.join(", ", new TreeSet<>(PARAMETERS.keySet())));
    }
    settings.put(name, decode(pair[1]));
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException _) {
      throw new UsageException("--source has a % that begins no escape; write it as %25");
    }
  }

  /** A connection that waits as long as a statement takes. */
  Sql connect() throws SQLException {
    return new Sql(open(Map.of()));
  }

  /** A connection for short statements, which runs {@code first} at once. */
  Sql connect(String first) throws SQLException {
    var sql = new Sql(open(Map.of("socketTimeout", "120", "prepareThreshold", "1")));
    try {
      sql.execute(first);
      return sql;
    } catch (SQLException e) {
      sql.close();
      throw e;
    }
  }

  Sql replicate() throws SQLException {
    return new Sql(
        open(
            Map.of(
                "replication",
                "database",
                "preferQueryMode",
                "simple",
                "assumeMinServerVersion",
                "15")));
  }

  private Connection open(Map<String, String> more) throws SQLException {
    var all = new Properties();
    all.putAll(settings);
    all.putAll(more);
    return Objects.requireNonNull(new Driver().connect(address, all));
  }
}
