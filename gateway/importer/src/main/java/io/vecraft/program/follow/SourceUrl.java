package io.vecraft.program.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vecraft.program.failure.UsageException;
import java.net.URL;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a connection string as libpq does. No message repeats a value, which may be a password. */
final class SourceUrl {
  private static final Pattern URL =
      Pattern.compile(
          "(?:jdbc:)?postgres(?:ql)?://(?:(?<user>[^:/?]*)(?::(?<password>[^/]*))?@)?"
              + "(?<hosts>[^/?]*)(?:/(?<dbname>[^?]*))?(?:\\?(?<query>.*))?");
  private static final Pattern HOST = Pattern.compile("(?:\\[([^]]*)]|([^:]*))(?::(.*))?");
  private static final Pattern PAIR =
      Pattern.compile(
          "\\G(\\w+)\\s*=\\s*(?:'((?:\\\\.|[^'\\\\])*+)'|((?:\\\\.|[^\\s\\\\])*+))\\s*");

  private SourceUrl() {}

  /** Its parameters by the names of libpq, without the empty ones. */
  static Map<String, String> parse(String text) {
    var parameters = new HashMap<String, String>();
    Matcher url = URL.matcher(text);
    if (url.matches()) {
      readUrl(url, parameters);
    } else {
      int end = 0;
      for (Matcher pair = PAIR.matcher(text); pair.find(); end = pair.end()) {
        String value = pair.group(pair.group(2) == null ? 3 : 2);
        parameters.put(pair.group(1), value.replaceAll("\\\\(.)", "$1"));
      }
      if (end == 0 || end < text.length()) {
        throw new UsageException(
            "--source must look like postgresql://USER@HOST:PORT/DATABASE, or like host=HOST dbname=DATABASE");
      }
    }
    parameters.values().removeIf(String::isEmpty);
    return parameters;
  }

  private static void readUrl(Matcher url, Map<String, String> parameters) {
    if (String.valueOf(url.group("dbname")).contains("@")) {
      throw new UsageException(
          "--source has a / in its password, or an @ in its database; write them as %2F and %40");
    }
    for (String name : List.of("user", "password", "dbname")) {
      Optional.ofNullable(url.group(name)).ifPresent(value -> parameters.put(name, decode(value)));
    }
    var hosts = new StringJoiner(",");
    var ports = new StringJoiner(",");
    for (String host : url.group("hosts").split(",", -1)) {
      MatchResult parts = HOST.matcher(host).results().findFirst().orElseThrow();
      hosts.add(decode(parts.group(parts.group(1) == null ? 2 : 1)));
      ports.add(Objects.requireNonNullElse(parts.group(3), ""));
    }
    parameters.put("host", hosts.toString());
    parameters.put("port", ports.toString());
    for (String parameter : Objects.requireNonNullElse(url.group("query"), "").split("&", -1)) {
      String[] pair = parameter.split("=", 2);
      if (pair.length == 2) {
        parameters.put(decode(pair[0]), decode(pair[1]));
      } else if (!parameter.isEmpty()) {
        throw new UsageException(
            "--source has a parameter without =; write an & in a value as %26");
      }
    }
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException _) {
      throw new UsageException("--source has a % that begins no escape; write it as %25");
    }
  }
}
