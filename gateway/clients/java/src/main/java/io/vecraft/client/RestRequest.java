package io.vecraft.client;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A request for any route of the REST API, for those that have no method of their own: {@code
 * client.call(RestRequest.of("GET", "/v1/journal"))}.
 */
public final class RestRequest {
  /**
   * Ids that a path may not carry unchanged through every proxy, and those that name another route
   * there. They are sent in the body.
   */
  private static final Pattern NOT_FOR_PATHS =
      Pattern.compile(
          "|\\.|.*(\\.\\.|[/\\\\%\\p{Cntrl}]).*|get|delete|scroll|count|patch|history",
          Pattern.DOTALL);

  /** The routes that take a POST and change nothing. */
  private static final Pattern READS =
      Pattern.compile(
          "/v1/(vectors/search|operations/get|erasures/preview|access/check|collections/[^/]+/"
              + "(search(/batch)?|query|analyze|evaluate|vectors/(get|history|scroll|count)))"
              + "(\\?.*)?");

  private final String method;
  private final String path;
  private final byte[] body;
  private final Map<String, String> headers;
  private final boolean isRepeated;

  private RestRequest(
      String method, String path, byte[] body, Map<String, String> headers, boolean isRepeated) {
    this.method = method;
    this.path = path;
    this.body = body;
    this.headers = headers;
    this.isRepeated = isRepeated;
  }

  /** What can be done with one record. */
  public enum RecordCall {
    /** Reads the record; parameter {@code as_of}. */
    GET("GET"),
    /** Reads its versions; parameters {@code limit} and {@code cursor}. */
    HISTORY("GET"),
    /** Changes its metadata; parameters {@code metadata}, {@code if_version} and {@code ack}. */
    PATCH("PATCH"),
    /** Deletes it; parameters {@code if_version} and {@code ack}. */
    DELETE("DELETE");

    private final String method;

    RecordCall(String method) {
      this.method = method;
    }
  }

  /**
   * A request without a body.
   *
   * @param path everything after the endpoint; texts in it are encoded by {@link #encode}
   */
  public static RestRequest of(String method, String path) {
    return new RestRequest(method, path, new byte[0], Map.of(), true);
  }

  /**
   * A request about one record. No id changes which route is called: one that a path cannot carry
   * is sent in the body.
   */
  public static RestRequest of(
      RecordCall call, String collection, String id, Map<String, ?> parameters) {
    String vectors = "/v1/collections/" + encode(collection) + "/vectors/";
    if (NOT_FOR_PATHS.matcher(id).matches()) {
      Map<String, Object> body = new LinkedHashMap<>();
      body.put("id", id);
      body.putAll(parameters);
      return of("POST", vectors + call.name().toLowerCase(Locale.ROOT)).json(body);
    }
    String path = vectors + encode(id) + (call == RecordCall.HISTORY ? "/history" : "");
    if (call == RecordCall.PATCH) {
      return of(call.method, path).json(parameters);
    }
    RestRequest request = of(call.method, path);
    for (Map.Entry<String, ?> parameter : parameters.entrySet()) {
      request = request.query(parameter.getKey(), String.valueOf(parameter.getValue()));
    }
    return request;
  }

  /** A text as one segment of a path. */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Adds a parameter to the query. */
  public RestRequest query(String name, String value) {
    char separator = path.indexOf('?') < 0 ? '?' : '&';
    String longer = path + separator + encode(name) + "=" + encode(value);
    return new RestRequest(method, longer, body, headers, isRepeated);
  }

  /** Sets the body: maps, lists, texts, numbers, booleans and times. */
  public RestRequest json(Map<String, ?> fields) {
    return json(Json.write(fields, ""));
  }

  /** Sets the body to JSON that is written already. */
  public RestRequest json(byte[] written) {
    return new RestRequest(method, path, written, headers, isRepeated);
  }

  /** Sets a header. */
  public RestRequest header(String name, String value) {
    Map<String, String> more = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    more.putAll(headers);
    more.put(name, Checks.header(value, name));
    return new RestRequest(method, path, body, more, isRepeated);
  }

  /** Sets the request id; without one it is random. */
  public RestRequest requestId(String id) {
    return header("X-Request-Id", Checks.requestId(id));
  }

  /** Sets the tenant whose records are meant. */
  public RestRequest tenant(String name) {
    return header("X-Tenant", Checks.tenant(name));
  }

  /** The same request, which is sent once whatever the client's {@link RetryPolicy} says. */
  public RestRequest once() {
    return new RestRequest(method, path, body, headers, false);
  }

  /** The HTTP method. */
  public String method() {
    return method;
  }

  /** Everything after the endpoint. */
  public String path() {
    return path;
  }

  byte[] body() {
    return body;
  }

  Map<String, String> headers() {
    return headers;
  }

  boolean mayWrite() {
    return method.equals("POST") ? !READS.matcher(path).matches() : !method.matches("GET|HEAD");
  }

  boolean isRepeated() {
    return isRepeated;
  }

  @Override
  public String toString() {
    return method + " " + path;
  }
}
