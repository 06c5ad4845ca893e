package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.netty.util.AsciiString;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the heads of the ordinary HTTP/1.1 requests of one connection.
 *
 * <p>It accepts a subset of HTTP about which parsers cannot disagree: printable ASCII, lines that
 * end with CRLF, one {@code Host}, at most one {@code Content-Length}, and no header that changes
 * how the connection continues. Everything else, including every error, is left to the general
 * parser. A client repeats most of its lines, so those of the last head are not parsed again.
 */
final class HeadReader {
  private static final int LINES_MAX = 32;
  private static final int LENGTH_DIGITS = 10;
  private static final String END = "\r\n";
  private static final Pattern FIRST_LINE = Pattern.compile("([A-Z]+) (/[!-~]*) HTTP/1\\.1\r\n");

  private final @Nullable Line[] lines = new Line[LINES_MAX];
  private int count;
  private String firstLine = "";
  private String method = "";
  private String target = "";
  private long bodyBytes;

  /** What a header means for the reader. */
  private enum Kind {
    OTHER,
    HOST,
    LENGTH,
    UNUSUAL
  }

  /** A line of a header; {@code text} includes its end. */
  private record Line(String text, AsciiString name, String value, Kind kind) {}

  /**
   * Reads the head at the beginning of {@code text}, which has a character for each byte.
   *
   * @return its length; -1 if it is not ordinary or not complete
   */
  int read(String text) {
    if ((firstLine.isEmpty() || !text.startsWith(firstLine)) && !readFirstLine(text)) {
      return -1;
    }
    int at = firstLine.length();
    int hosts = 0;
    int lengths = 0;
    bodyBytes = 0;
    for (count = 0; !text.startsWith(END, at); count++) {
      Line line = count < LINES_MAX ? line(text, at) : null;
      if (line == null || line.kind == Kind.UNUSUAL) {
        return -1;
      }
      if (line.kind == Kind.HOST) {
        hosts++;
      } else if (line.kind == Kind.LENGTH) {
        lengths++;
        bodyBytes = Long.parseLong(line.value);
      }
      at += line.text.length();
    }
    return hosts == 1 && lengths <= 1 ? at + END.length() : -1;
  }

  private boolean readFirstLine(String text) {
    Matcher line = FIRST_LINE.matcher(text);
    if (!line.lookingAt()) {
      return false;
    }
    firstLine = line.group();
    method = line.group(1);
    target = line.group(2);
    return true;
  }

  private @Nullable Line line(String text, int at) {
    Line last = lines[count];
    if (last == null || !text.startsWith(last.text, at)) {
      int end = text.indexOf('\n', at);
      lines[count] = end < 0 ? null : parse(text.substring(at, end + 1), last);
    }
    return lines[count];
  }

  /**
   * Parses a line.
   *
   * @param last the line that the last head had in its place, which is likely to have its name
   */
  private static @Nullable Line parse(String text, @Nullable Line last) {
    int colon = text.indexOf(':');
    int end = text.length() - END.length();
    if (colon < 1 || !text.endsWith(END) || !isWithin(text, colon, end, ' ', '~')) {
      return null;
    }
    boolean sameName = last != null && text.regionMatches(0, last.text, 0, colon + 1);
    if (!sameName && !isName(text, colon)) {
      return null;
    }
    AsciiString name =
        sameName && last != null ? last.name : HttpHeaderNames.of(text.substring(0, colon));
    String value = text.substring(colon + 1, end).trim();
    return new Line(text, name, value, kind(name.toString(), value));
  }

  private static Kind kind(String name, String value) {
    return switch (name) {
      case "host" -> value.isEmpty() ? Kind.UNUSUAL : Kind.HOST;
      case "content-length" ->
          !value.isEmpty()
                  && value.length() <= LENGTH_DIGITS
                  && isWithin(value, 0, value.length(), '0', '9')
              ? Kind.LENGTH
              : Kind.UNUSUAL;
      case "connection" -> value.equalsIgnoreCase("keep-alive") ? Kind.OTHER : Kind.UNUSUAL;
      case "transfer-encoding", "upgrade", "expect" -> Kind.UNUSUAL;
      // Netty gives a GET with the keys of an early WebSocket draft a body of 8 bytes.
      case "sec-websocket-key1" -> Kind.UNUSUAL;
      default -> Kind.OTHER;
    };
  }

  private static boolean isWithin(String text, int from, int to, char lowest, char highest) {
    for (int i = from; i < to; i++) {
      char c = text.charAt(i);
      if (c < lowest || c > highest) {
        return false;
      }
    }
    return true;
  }

  private static boolean isName(String text, int end) {
    for (int i = 0; i < end; i++) {
      char c = text.charAt(i);
      if (!(c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '-')) {
        return false;
      }
    }
    return true;
  }

  /** Whether the head that was read is of a POST. */
  boolean isPost() {
    return method.equals("POST");
  }

  /** Its path and query, as they came. */
  String target() {
    return target;
  }

  /** The length of its body. */
  long bodyBytes() {
    return bodyBytes;
  }

  /** Its headers, if it is of a POST. */
  RequestHeaders headers() {
    RequestHeadersBuilder headers = RequestHeaders.builder(HttpMethod.POST, target);
    for (int i = 0; i < count; i++) {
      Line line = lines[i];
      if (line != null) {
        headers.add(line.name, line.value);
      }
    }
    return headers.build();
  }
}
