package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.vecraft.program.failure.UsageException;
import java.net.URLEncoder;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.postgresql.Driver;
import org.postgresql.PGConnection;

/**
 * Where PostgreSQL is, and how to log in. No message repeats the URL, which may hold a password.
 */
public final class Source {
  /** The parameters of libpq that the driver has under the same name. */
  private static final Set<String> SAME =
      Set.of(
          "user",
          "password",
          "sslmode",
          "sslrootcert",
          "sslcert",
          "sslkey",
          "sslpassword",
          "options");

  private static final Map<String, String> RENAMED =
      Map.ofEntries(
          Map.entry("channel_binding", "channelBinding"),
              Map.entry("connect_timeout", "connectTimeout"),
          Map.entry("application_name", "ApplicationName"), Map.entry("gssencmode", "gssEncMode"),
          Map.entry("krbsrvname", "kerberosServerName"),
              Map.entry("sslnegotiation", "sslNegotiation"));

  /** The follower decides these itself, and none of them concerns security. */
  private static final Pattern IGNORED =
      Pattern.compile(
          "keepalives(_idle|_interval|_count)?|tcp_user_timeout|target_session_attrs|load_balance_hosts|client_encoding|fallback_application_name|sslcompression|replication");

  /** Equal values must give equal texts, in rows and in the stream. */
  private static final List<String> FORMATS =
      List.of(
          "TimeZone = 'UTC'",
          "IntervalStyle = iso_8601",
          "bytea_output = hex",
          "extra_float_digits = 1");

  private final String address;
  private final Map<String, String> settings = new HashMap<>();

  /**
   * @param isPublic whether other users of the machine can read the URL
   * @param password used if the URL has none
   */
  public Source(String url, boolean isPublic, Optional<String> password) {
    Map<String, String> given = SourceUrl.parse(url.strip());
    if (isPublic && (given.containsKey("password") || given.containsKey("sslpassword"))) {
      throw new UsageException(
          "--source has a password, which the list of processes shows; use --password-file, PGPASSWORD or VECRAFT_SOURCE");
    }
    password.ifPresent(value -> given.putIfAbsent("password", value));
    if (given.remove("ssl", "true")) {
      given.putIfAbsent("sslmode", "require");
    }
    for (String name :
        List.of("host", "port", "dbname", "user", "sslmode", "sslrootcert", "sslcert", "sslkey")) {
      String variable = "PG" + name.replace("dbname", "database").toUpperCase(Locale.ROOT);
      Optional.ofNullable(System.getenv(variable))
          .ifPresent(value -> given.putIfAbsent(name, value));
    }
    String hosts = hosts(given.getOrDefault("host", "localhost"), given.getOrDefault("port", ""));
    String database =
        given.getOrDefault("dbname", given.getOrDefault("user", System.getProperty("user.name")));
    address = "jdbc:postgresql://" + hosts + "/" + URLEncoder.encode(database, UTF_8);
    given.keySet().removeAll(List.of("host", "port", "dbname"));
    settings.putAll(
        Map.of("ApplicationName", "vecraft follow", "tcpKeepAlive", "true", "loginTimeout", "30"));
    // Otherwise the driver would leave settings and prepared statements in a pooler's session.
    settings.putAll(Map.of("assumeMinServerVersion", "15", "prepareThreshold", "0"));
    if (hosts.contains(",")) {
      settings.put("targetServerType", "primary");
    }
    given.forEach(this::set);
    // These two rules of libpq are unknown to the driver.
    if ("system".equals(settings.get("sslrootcert"))) {
      settings.putAll(
          Map.of(
              "sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory", "sslmode", "verify-full"));
    } else if (settings.containsKey("sslrootcert")) {
      settings.replace("sslmode", "require", "verify-ca");
    }
    if (PemIdentity.isIn(settings)) {
      settings.put("sslfactory", PemIdentity.class.getName());
    }
  }

  private static String hosts(String names, String numbers) {
    String[] hosts = names.split(",", -1);
    String[] ports = numbers.split(",", -1);
    var all = new StringJoiner(",");
    for (int i = 0; i < hosts.length; i++) {
      String port = ports[Math.min(i, ports.length - 1)];
      if (!hosts[i].matches("[\\w.:-]+")) {
        throw new UsageException(
            "--source: the host must be a name or an address, such as localhost; a Unix socket is not supported");
      }
      if (!port.isEmpty() && (!port.matches("[1-9]\\d{0,4}") || Integer.parseInt(port) > 65_535)) {
        throw new UsageException("--source: the port must be a number of 1 to 65535");
      }
      all.add(
          (hosts[i].contains(":") ? "[" + hosts[i] + "]" : hosts[i])
              + (port.isEmpty() ? "" : ":" + port));
    }
    return all.toString();
  }

  private void set(String name, String value) {
    if (SAME.contains(name) || RENAMED.containsKey(name)) {
      settings.put(RENAMED.getOrDefault(name, name), value);
    } else if (!IGNORED.matcher(name).matches()) {
      throw new UsageException(
          "--source: the parameter %s is not supported; these are: host, port, dbname, %s"
              .formatted(
                  name,
                  Stream.concat(SAME.stream(), RENAMED.keySet().stream())
                      .sorted()
                      .collect(joining(", "))));
    }
  }

  /** A connection that waits as long as a statement takes. */
  Sql connect() throws SQLException {
    return open(Map.of(), List.of());
  }

  /** A connection for short statements. */
  Sql connectBriefly() throws SQLException {
    return open(Map.of("socketTimeout", "120"), List.of());
  }

  /** A connection that only reads. A paused process loses its lock, so that DDL can continue. */
  Sql read(Duration lockWait) throws SQLException {
    var local = new ArrayList<>(FORMATS);
    local.addAll(
        List.of(
            "row_security = off",
            "jit = off",
            "lock_timeout = " + lockWait.toMillis(),
            "idle_in_transaction_session_timeout = '15s'"));
    Sql sql = open(Map.of("socketTimeout", "120"), local);
    try {
      if (!sql.isProxied()) {
        sql.connection().unwrap(PGConnection.class).setPrepareThreshold(1);
      }
      return sql;
    } catch (SQLException e) {
      sql.close();
      throw e;
    }
  }

  /** A connection to a WAL sender. */
  Sql replicate() throws SQLException {
    Sql sql =
        open(
            Map.of("replication", "database", "preferQueryMode", "simple", "socketTimeout", "120"),
            List.of());
    try {
      // Only a WAL sender knows this command, and no pooler shares such a session.
      sql.execute("IDENTIFY_SYSTEM");
      sql.execute("SET " + String.join("; SET ", FORMATS));
      return sql;
    } catch (SQLException e) {
      sql.close();
      throw e;
    }
  }

  private Sql open(Map<String, String> more, List<String> local) throws SQLException {
    var all = new Properties();
    all.putAll(settings);
    all.putAll(more);
    return new Sql(Objects.requireNonNull(new Driver().connect(address, all)), local);
  }
}
