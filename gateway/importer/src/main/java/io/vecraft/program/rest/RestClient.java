package io.vecraft.program.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.client.InvalidArgumentException;
import io.vecraft.client.RestRequest;
import io.vecraft.client.RestResponse;
import io.vecraft.client.RetryPolicy;
import io.vecraft.client.VecraftClient;
import io.vecraft.client.VecraftException;
import io.vecraft.program.failure.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The {@linkplain VecraftClient Java client} as imports and commands use it: with JSON that keeps
 * every digit, for output, and with errors that name options. Safe for use by many threads.
 */
public final class RestClient implements AutoCloseable {
  /** Keeps every digit of a number. */
  public static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private static final String TENANT_HEADER = "X-Tenant";
  private static final String OPEN_WRITE = "; the write may have been applied";
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);
  private static final Map<String, String> OPTIONS =
      Map.of(
          "ca_file", "--ca-cert ",
          "api_key", "--api-key: ",
          "token_file", "--token-file: ",
          "token_command", "--token-command: ",
          "endpoint", "--endpoint ",
          "timeout", "--timeout: ");

  private final VecraftClient client;
  private final URI endpoint;
  private final Bearer bearer;
  private final Optional<String> tenant;
  private final Set<String> warned;
  private volatile Consumer<String> warnings = warning -> {};

  /**
   * @param timeout of one try
   * @param patience how long failed tries are repeated before the failure is reported
   */
  public RestClient(URI endpoint, Optional<String> apiKey, Duration timeout, Duration patience) {
    this(endpoint, apiKey, timeout, patience, Optional.empty());
  }

  /**
   * The same.
   *
   * @param authority a PEM file of those who sign the certificates of trusted servers; empty: as
   *     the JVM does
   * @throws UsageException if it cannot be used
   */
  public RestClient(
      URI endpoint,
      Optional<String> apiKey,
      Duration timeout,
      Duration patience,
      Optional<Path> authority) {
    this(endpoint, Bearer.ofKey(apiKey), timeout, patience, authority);
  }

  /** The same with any kind of credential. */
  public RestClient(
      URI endpoint, Bearer bearer, Duration timeout, Duration patience, Optional<Path> authority) {
    this.endpoint = endpoint;
    this.bearer = bearer;
    this.tenant = Optional.empty();
    this.warned = ConcurrentHashMap.newKeySet();
    VecraftClient.Builder builder =
        VecraftClient.builder()
            .endpoint(endpoint.toString())
            .timeout(timeout)
            .retries(new RetryPolicy(Integer.MAX_VALUE, patience, FIRST_PAUSE, LONGEST_PAUSE));
    // The warnings of the server arrive with their answers; this one is the client's own.
    builder.onWarning(warning -> {
      if (warning.code().equals("rows_refused")) {
        warnings.accept(warning.message());
      }
    });
    bearer.applyTo(builder);
    authority.ifPresent(builder::caFile);
    try {
      this.client = builder.build();
    } catch (InvalidArgumentException e) {
      throw new UsageException(OPTIONS.getOrDefault(e.field().orElse(""), "") + e.reason());
    }
  }

  private RestClient(RestClient shared, Optional<String> tenant) {
    this.client = shared.client;
    this.endpoint = shared.endpoint;
    this.bearer = shared.bearer;
    this.warned = shared.warned;
    this.warnings = shared.warnings;
    this.tenant = tenant;
  }

  /** The same connections, for the records of a tenant or of none. Closing either closes both. */
  public RestClient ofTenant(Optional<String> name) {
    return new RestClient(this, name);
  }

  public Optional<String> tenant() {
    return tenant;
  }

  private RestRequest withTenant(RestRequest request) {
    return tenant.map(request::tenant).orElse(request);
  }

  /** One call: {@code path} is everything after the endpoint, already encoded. */
  public record Call(RestRequest request) {
    public static Call of(String method, String path) {
      return new Call(RestRequest.of(method, path));
    }

    public Call body(JsonNode json) {
      try {
        return bytes(JSON.writeValueAsBytes(json));
      } catch (JsonProcessingException e) {
        throw new IllegalArgumentException("not writable as JSON", e);
      }
    }

    public Call bytes(byte[] json) {
      return new Call(request.json(json));
    }

    public Call header(String name, String value) {
      return new Call(request.header(name, value));
    }

    public Call requestId(String id) {
      return new Call(request.requestId(id));
    }
  }

  /** An answer below 400. */
  public record Answer(int status, JsonNode body) {}

  /** Hands over each different warning of a response once. */
  public void onWarning(Consumer<String> listener) {
    warnings = listener;
  }

  public URI endpoint() {
    return endpoint;
  }

  /** One segment of a path or one value of a query, encoded. */
  public static String encode(String text) {
    return RestRequest.encode(text);
  }

  /** The path of a collection. */
  public static String path(String collection) {
    return "/v1/collections/" + encode(collection);
  }

  public static ObjectNode object() {
    return JSON.createObjectNode();
  }

  public JsonNode get(String path) {
    return send(Call.of("GET", path)).body();
  }

  public JsonNode post(String path, JsonNode body) {
    return send(Call.of("POST", path).body(body)).body();
  }

  /**
   * Sends the call, again and again while the failure may pass and patience lasts.
   *
   * @throws ApiException for every answer of 400 and above, and when no answer comes
   */
  public Answer send(Call call) {
    return send(call, this::warn);
  }

  /** The same, where the caller takes the warnings of the answer. */
  public Answer send(Call call, Consumer<JsonNode> onWarning) {
    RestResponse response = exchange(call);
    JsonNode body = parse(response.body());
    body.path("warnings").forEach(onWarning);
    return new Answer(response.status(), body);
  }

  /** Hands a warning of an answer to the {@linkplain #onWarning listener}, unless it has had it. */
  public void warn(JsonNode warning) {
    String message = warning.path("message").asText();
    if (warned.add(message)) {
      warnings.accept(message);
    }
  }

  /** The body of the answer as it came, for answers that are passed on; see {@link #send}. */
  public byte[] bytes(Call call) {
    return exchange(call).body();
  }

  private RestResponse exchange(Call call) {
    try {
      return client.call(withTenant(call.request()));
    } catch (VecraftException e) {
      throw failure(e);
    }
  }

  /** See {@link VecraftClient#waitForLsn}. */
  public String waitForLsn(String collection, String lsn, Duration timeout) {
    try {
      return Long.toString(client.waitForLsn(collection, lsn, timeout));
    } catch (InvalidArgumentException e) {
      throw new UsageException(e.reason());
    } catch (VecraftException e) {
      throw failure(e);
    }
  }

  /** One try, its answer whatever its status; for checks that expect failures. */
  public int probe(String path) throws IOException {
    try {
      return client.call(RestRequest.of("GET", path).once()).status();
    } catch (VecraftException e) {
      if (e.status() == 0) {
        throw new IOException(failure(e).getMessage(), e);
      }
      return e.status();
    }
  }

  /** Opens a stream of server-sent events; the caller closes it. */
  public InputStream stream(String path) {
    return stream(path, "text/event-stream");
  }

  /** The same with another media type. */
  public InputStream stream(String path, String type) {
    try {
      return client.stream(withTenant(RestRequest.of("GET", path).header("Accept", type)));
    } catch (VecraftException e) {
      throw failure(e);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private static JsonNode parse(byte[] body) {
    try {
      return body.length == 0 ? MissingNode.getInstance() : JSON.readTree(body);
    } catch (IOException e) {
      // Metrics and other plain text answers.
      return JSON.getNodeFactory().textNode(new String(body, StandardCharsets.UTF_8));
    }
  }

  private ApiException failure(VecraftException e) {
    String requestId = e.requestId().orElse("");
    if (e.getCause() instanceof IOException broken) {
      // The client knows which proxy it used; starting a server would not help then.
      String reason =
          e.reason().contains(" through the proxy ")
              ? e.reason()
              : reason(broken) + (e.reason().endsWith(OPEN_WRITE) ? OPEN_WRITE : "");
      return new ApiException(0, "unreachable", reason, "", requestId);
    }
    String field = e.field().orElse("");
    if (e.status() == 0 && field.startsWith("token_")) {
      throw new UsageException(OPTIONS.getOrDefault(field, "") + e.reason());
    }
    if (field.equals(TENANT_HEADER)) {
      String reason = e.reason().replace("in the header " + TENANT_HEADER, "with --tenant");
      return new ApiException(e.status(), e.code(), reason, "", requestId);
    }
    String message = e.status() == 401 ? bearer.refusal(e.reason()) : e.reason();
    return new ApiException(e.status(), e.code(), message, field, requestId)
        .withRetryAfter(e.retryAfter());
  }

  private String reason(IOException e) {
    if (e instanceof ConnectException || e instanceof HttpConnectTimeoutException) {
      return "no server answers at " + endpoint + "; start one with: vecraft standalone";
    }
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertPathBuilderException) {
        return "the certificate of %s is signed by an authority that this machine does not trust; name its file with --ca-cert"
            .formatted(endpoint);
      }
    }
    String message = "the connection to " + endpoint + " failed: " + e.getMessage();
    boolean https = "https".equalsIgnoreCase(endpoint.getScheme());
    // What a server of HTTPS makes of plain HTTP: it closes the connection.
    return !https && String.valueOf(e.getMessage()).contains("received no bytes")
        ? message + "; the server may expect https://"
        : message;
  }
}
