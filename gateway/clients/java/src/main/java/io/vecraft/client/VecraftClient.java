package io.vecraft.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Vecraft server or cluster.
 *
 * <pre>{@code
 * try (VecraftClient client = VecraftClient.connect("localhost:8750")) {
 *   client.createCollection("books", CollectionSpec.ofDimension(3));
 *   client.upsert("books", Upsert.of("dune", 0.9f, 0.1f, 0.3f).with("year", 1965));
 *   for (SearchHit hit : client.search("books", Search.nearest(0.9f, 0.1f, 0.2f).k(5))) {
 *     System.out.println(hit.id() + " " + hit.score());
 *   }
 * }
 * }</pre>
 *
 * <p>Use one client for a whole program, from any number of threads. Its reads see its own writes.
 * A call that fails for a reason that may pass is repeated with the same request id, so that a
 * write is applied once however often its response is lost.
 */
public final class VecraftClient extends Operations implements AutoCloseable {
  private final Connection connection;

  private VecraftClient(Connection connection, RecordParts.Limits limits) {
    super(new AsyncOperations(connection, Optional.empty(), limits));
    this.connection = connection;
  }

  /**
   * A client of the server that the environment names: {@code VECRAFT_ENDPOINT}, or else {@code
   * http://127.0.0.1:8750}, with the key in {@code VECRAFT_API_KEY}.
   */
  public static VecraftClient connect() {
    return builder().build();
  }

  /** A client of this server, such as {@code https://db.example} or {@code localhost:8750}. */
  public static VecraftClient connect(String endpoint) {
    return builder().endpoint(endpoint).build();
  }

  /** A client with other settings. */
  public static Builder builder() {
    return new Builder(System.getenv());
  }

  /** A new session, which begins after the last write of this client. */
  public Session session() {
    return session(new SessionTokens(""));
  }

  /** Continues the session that has this token, for example of another process. */
  public Session session(String token) {
    return session(new SessionTokens(Checks.header(token, "token")));
  }

  private Session session(SessionTokens tokens) {
    return new Session(
        new AsyncOperations(connection, Optional.of(tokens), RecordParts.Limits.OF_THE_SERVER),
        tokens);
  }

  /**
   * Opens a response that has no end, such as that of {@code /v1/journal/tail}. Closing the stream
   * ends the request. A read fails if the server sends nothing for the client's timeout plus 10
   * seconds.
   */
  public InputStream stream(RestRequest request) {
    return connection.stream(request);
  }

  /**
   * Ends the calls in flight and closes the connections. No thread of the client is left, except
   * that on Java 17 to 20 the one of the JDK's HTTP client ends with the next garbage collection.
   */
  @Override
  public void close() {
    connection.close();
  }

  /** Without the API key. */
  @Override
  public String toString() {
    return "VecraftClient[" + connection.settings().endpoint() + "]";
  }

  /**
   * Settings of a client. Those that are not set come from the environment, or are the defaults.
   */
  public static final class Builder {
    private static final System.Logger LOG = System.getLogger("io.vecraft.client");

    private final Map<String, String> environment;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private @Nullable String endpoint;
    private @Nullable String apiKey;
    private @Nullable Path tokenFile;
    private @Nullable String tokenCommand;
    private @Nullable Path caFile;
    private Optional<SSLContext> tls = Optional.empty();
    private Optional<HttpClient> shared = Optional.empty();
    private Duration timeout = Duration.ofSeconds(30);
    private RetryPolicy retries = RetryPolicy.DEFAULT;
    private boolean readsOwnWrites = true;
    private RecordParts.Limits limits = RecordParts.Limits.OF_THE_SERVER;
    private Consumer<ResponseWarning> onWarning =
        warning -> LOG.log(System.Logger.Level.WARNING, warning.message());

    Builder(Map<String, String> environment) {
      this.environment = environment;
    }

    /**
     * The server, such as {@code https://db.example} or {@code localhost:8750}. Without a scheme it
     * is HTTP, and without both scheme and port the port is 8750. Environment: {@code
     * VECRAFT_ENDPOINT}.
     */
    public Builder endpoint(String address) {
      endpoint = address;
      return this;
    }

    /** The API key; empty for none. Environment: {@code VECRAFT_API_KEY}. */
    public Builder apiKey(String key) {
      apiKey = key;
      return this;
    }

    /**
     * A file with a token or a key, instead of {@link #apiKey}; it is read again when it may have
     * changed. Environment: {@code VECRAFT_TOKEN_FILE}.
     */
    public Builder tokenFile(Path file) {
      tokenFile = file;
      return this;
    }

    /**
     * A command of the shell that prints a token, instead of {@link #apiKey}; it runs again before
     * the token ends. Environment: {@code VECRAFT_TOKEN_COMMAND}.
     */
    public Builder tokenCommand(String command) {
      tokenCommand = command;
      return this;
    }

    /**
     * A PEM file with the authorities that sign the certificates of the servers to trust, instead
     * of those that the JVM trusts. Environment: {@code VECRAFT_CA_CERT}.
     */
    public Builder caFile(Path file) {
      caFile = file;
      return this;
    }

    /** Decides about certificates, for example to send one of the client; replaces a CA file. */
    public Builder sslContext(SSLContext context) {
      tls = Optional.of(context);
      return this;
    }

    /**
     * Sends through an HTTP client of the caller, so that many clients can share its connections.
     * Its settings of TLS and proxies apply instead of this builder's, and closing leaves it open.
     */
    public Builder httpClient(HttpClient client) {
      shared = Optional.of(client);
      return this;
    }

    /**
     * How long one attempt may take, until its whole response is here; 30 seconds without it. The
     * server gives up at the same time, up to its own limit.
     */
    public Builder timeout(Duration ofOneAttempt) {
      timeout = ofOneAttempt;
      return this;
    }

    /** Adds a header to every request, for a proxy for example. The client's own headers win. */
    public Builder header(String name, String value) {
      String text = Checks.header(value, name);
      try {
        HttpRequest.newBuilder().header(name, text);
      } catch (IllegalArgumentException e) {
        throw Failure.invalid(name, "the header cannot be set: " + e.getMessage());
      }
      headers.put(name, text);
      return this;
    }

    /** How often and how long failed calls are repeated. */
    public Builder retries(RetryPolicy policy) {
      retries = policy;
      return this;
    }

    /** Whether reads wait for what this client wrote, from any thread; true without it. */
    public Builder readYourWrites(boolean isWanted) {
      readsOwnWrites = isWanted;
      return this;
    }

    /**
     * Is called once for each different warning of a response. Without it, warnings are logged by
     * {@link System.Logger} as {@code io.vecraft.client}.
     */
    public Builder onWarning(Consumer<ResponseWarning> listener) {
      onWarning = listener;
      return this;
    }

    Builder limits(RecordParts.Limits ofRequests) {
      limits = ofRequests;
      return this;
    }

    /**
     * Creates the client, which connects at its first call.
     *
     * @throws InvalidArgumentException if a setting cannot be used
     */
    public VecraftClient build() {
      if (timeout.isNegative() || timeout.isZero()) {
        throw Failure.invalid("timeout", "the timeout must be positive");
      }
      Endpoint server =
          endpoint == null
              ? Endpoint.of(variable("VECRAFT_ENDPOINT").orElse(Endpoint.LOCAL), "VECRAFT_ENDPOINT")
              : Endpoint.of(endpoint, "endpoint");
      Optional<Path> authorities =
          Optional.ofNullable(caFile).or(() -> variable("VECRAFT_CA_CERT").map(Path::of));
      return new VecraftClient(
          new Connection(
              new Connection.Settings(
                  server,
                  credential(),
                  Map.copyOf(headers),
                  timeout,
                  retries,
                  shared.isPresent() ? tls : tls.or(() -> authorities.map(Builder::trusting)),
                  shared,
                  readsOwnWrites,
                  onWarning)),
          limits);
    }

    /** The one that is set, else the first that the environment has. */
    private BearerSource credential() {
      if (Stream.of(apiKey, tokenFile, tokenCommand).filter(Objects::nonNull).count() > 1) {
        throw Failure.invalid(
            "api_key", "apiKey, tokenFile and tokenCommand exclude each other: set one of them");
      }
      return Optional.ofNullable(apiKey)
          .map(BearerSource::ofKey)
          .or(() -> Optional.ofNullable(tokenFile).map(BearerSource::ofFile))
          .or(() -> Optional.ofNullable(tokenCommand).map(BearerSource::ofCommand))
          .or(() -> variable("VECRAFT_API_KEY").map(BearerSource::ofKey))
          .or(() -> variable("VECRAFT_TOKEN_FILE").map(Path::of).map(BearerSource::ofFile))
          .or(() -> variable("VECRAFT_TOKEN_COMMAND").map(BearerSource::ofCommand))
          .orElseGet(() -> BearerSource.ofKey(""));
    }

    private Optional<String> variable(String name) {
      return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    /** Trusts servers whose certificates the authorities in a PEM file have signed. */
    private static SSLContext trusting(Path file) {
      try (InputStream in = Files.newInputStream(file)) {
        Collection<? extends Certificate> authorities =
            CertificateFactory.getInstance("X.509").generateCertificates(in);
        if (authorities.isEmpty()) {
          throw Failure.invalid("ca_file", file + " has no certificate");
        }
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        int number = 0;
        for (Certificate authority : authorities) {
          store.setCertificateEntry("authority-" + number++, authority);
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
      } catch (IOException | GeneralSecurityException e) {
        throw Failure.invalid("ca_file", file + " cannot be used: " + e.getMessage());
      }
    }
  }
}
