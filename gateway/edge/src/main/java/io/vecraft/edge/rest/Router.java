package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpMethod;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the route of a method and a path: a walk down a tree of segments, with one look-up a
 * segment. Immutable once built.
 */
final class Router {
  /** A parameter that is a number, which no fixed segment is. */
  private static final String NUMBER = "{partition}";

  private final Node root = new Node();
  private final List<Route> routes;
  private final Dialect dialect;

  /** What stands at one segment. */
  private static final class Node {
    private final Map<String, Node> literals = new HashMap<>();
    private @Nullable Node parameter;
    private boolean parameterIsNumber;
    private final Map<HttpMethod, Route> routes = new EnumMap<>(HttpMethod.class);
  }

  /**
   * A route that was found.
   *
   * @param name of the route in metrics, spans and logs
   * @param parameters the segments that stand for the template's names, in order, decoded
   */
  record Match(Route route, String name, List<String> parameters) {
    Match(Route route, List<String> parameters) {
      this(route, route.method() + " " + route.template(), parameters);
    }
  }

  Router(List<Route> routes, Dialect dialect) {
    this.dialect = dialect;
    this.routes = List.copyOf(routes);
    for (Route route : routes) {
      Node node = root;
      for (String segment : route.template().substring(1).split("/", -1)) {
        if (segment.startsWith("{")) {
          if (node.parameter == null) {
            node.parameter = new Node();
          }
          node.parameterIsNumber = segment.equals(NUMBER);
          node = node.parameter;
        } else {
          node = node.literals.computeIfAbsent(segment, s -> new Node());
        }
      }
      if (node.routes.put(route.method(), route) != null) {
        throw new IllegalArgumentException(route.method() + " " + route.template() + " twice");
      }
      if (route.method() == HttpMethod.GET) {
        // Armeria leaves out the body.
        node.routes.put(HttpMethod.HEAD, route);
      }
    }
  }

  List<Route> routes() {
    return routes;
  }

  /**
   * The route of a path as it came, escapes and all. A fixed segment wins over a parameter where
   * both have the method: {@code POST .../vectors/count} counts, {@code GET .../vectors/count}
   * reads the record of that id.
   *
   * @throws VecraftException {@code not_found}, or {@code method_not_allowed} with the methods that
   *     the path has
   */
  Match match(HttpMethod method, String path) {
    var search = new Search(dialect.routed(path), method);
    Match match = path.startsWith("/") ? search.from(root, 1) : null;
    if (match != null) {
      return match;
    }
    if (search.methods.isEmpty()) {
      throw dialect.noSuchPath();
    }
    throw new VecraftException(
        ErrorCode.METHOD_NOT_ALLOWED, "the method here is " + search.methods());
  }

  /** The methods of a path, for the header {@code Allow}; empty when there is nothing. */
  String allowed(String path) {
    var search = new Search(dialect.routed(path), HttpMethod.UNKNOWN);
    if (path.startsWith("/")) {
      search.from(root, 1);
    }
    return search.methods();
  }

  /** One walk down the tree; it turns back where the method is missing. */
  private static final class Search {
    private final String path;
    private final HttpMethod method;
    private final List<String> parameters = new ArrayList<>(2);
    private final Set<HttpMethod> methods = EnumSet.noneOf(HttpMethod.class);

    Search(String path, HttpMethod method) {
      this.path = path;
      this.method = method;
    }

    String methods() {
      return String.join(", ", methods.stream().map(HttpMethod::name).toList());
    }

    /**
     * The route below a node.
     *
     * @param start of the next segment; after the end of the path there is none
     */
    @Nullable Match from(Node node, int start) {
      if (start > path.length()) {
        methods.addAll(node.routes.keySet());
        Route route = node.routes.get(method);
        return route == null ? null : new Match(route, List.copyOf(parameters));
      }
      int slash = path.indexOf('/', start);
      int end = slash < 0 ? path.length() : slash;
      String segment = path.substring(start, end);
      Node literal = node.literals.get(segment);
      Match match = literal == null ? null : from(literal, end + 1);
      if (match != null
          || node.parameter == null
          || segment.isEmpty()
          || literal != null && node.parameterIsNumber) {
        return match;
      }
      parameters.add(decode(segment));
      match = from(node.parameter, end + 1);
      parameters.removeLast();
      return match;
    }
  }

  /** The path of a request's target. */
  static String path(String target) {
    for (int i = 0; i < target.length(); i++) {
      if (target.charAt(i) == '?' || target.charAt(i) == '#') {
        return target.substring(0, i);
      }
    }
    return target;
  }

  /** Undoes percent escapes; a plus is a plus. */
  static String decode(String segment) {
    if (segment.indexOf('%') < 0) {
      return segment;
    }
    byte[] bytes = segment.getBytes(StandardCharsets.UTF_8);
    int n = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] != '%') {
        bytes[n++] = bytes[i];
        continue;
      }
      int high = i + 2 <= bytes.length - 1 ? Character.digit(bytes[i + 1], 16) : -1;
      int low = i + 2 <= bytes.length - 1 ? Character.digit(bytes[i + 2], 16) : -1;
      if (high < 0 || low < 0) {
        throw badPath();
      }
      bytes[n++] = (byte) (high << 4 | low);
      i += 2;
    }
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .onMalformedInput(CodingErrorAction.REPORT)
          .decode(ByteBuffer.wrap(bytes, 0, n))
          .toString();
    } catch (CharacterCodingException e) {
      throw badPath();
    }
  }

  private static VecraftException badPath() {
    return new VecraftException(
        ErrorCode.INVALID_ARGUMENT, "the path is not UTF-8 with percent escapes", "path");
  }
}
