package io.vecraft.edge;

import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.limits.Limits;
import io.vecraft.inference.model.LocalModels;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a gateway, in a single server and in a cluster. {@link #builder} has the
 * defaults.
 *
 * @param host address to bind to
 * @param port of REST and gRPC; 0 picks a free one
 * @param requireKeys whether a call needs a key; must be true unless the host is a loopback address
 * @param allowedHosts names, in addition to those of this machine, that browsers may use for the
 *     server or send requests from while no key is required
 * @param origins whose web pages may read answers
 * @param console whether browsers get the console
 * @param qdrantPorts of Qdrant's API, where 0 picks a free one; none: it is not served
 * @param qdrantSmallNumbers whether Qdrant's REST API returns versions below 2^53
 * @param tls files of the certificate; without them the port speaks plain HTTP/1 and h2c
 * @param adminKey file of a key that is always accepted with the grant {@code admin}; the same for
 *     all gateways of a cluster
 * @param issuers file with the issuers whose signed tokens are accepted
 * @param embeddingUrls URLs that embedding providers may be at or below
 * @param embeddingKeys directory of their keys; empty allows any file
 * @param models the local models that collections may name
 * @param limits what is refused
 * @param drainMs how long the gateway keeps answering after the signal to stop, so that load
 *     balancers that watch {@code /readyz} stop using it before the port closes
 * @param audit what the gateway records
 */
public record GatewayConfig(
    String host,
    int port,
    boolean requireKeys,
    List<String> allowedHosts,
    Origins origins,
    boolean console,
    List<Integer> qdrantPorts,
    boolean qdrantSmallNumbers,
    Optional<TlsFiles> tls,
    Optional<Path> adminKey,
    Optional<Path> issuers,
    List<URI> embeddingUrls,
    Optional<Path> embeddingKeys,
    LocalModels models,
    Limits limits,
    long drainMs,
    AuditSettings audit) {
  public static final int DEFAULT_PORT = 8750;
  public static final int PORT_MAX = 65_535;
  public static final long DRAIN_MS_MAX = 60_000;

  public GatewayConfig {
    allowedHosts = List.copyOf(allowedHosts);
    qdrantPorts = List.copyOf(qdrantPorts);
    embeddingUrls = List.copyOf(embeddingUrls);
    if (drainMs < 0 || drainMs > DRAIN_MS_MAX) {
      throw new IllegalArgumentException("--drain-ms " + drainMs + " is not in 0.." + DRAIN_MS_MAX);
    }
    if (!isPort(port)) {
      throw new IllegalArgumentException("--port " + port + " is not in 0.." + PORT_MAX);
    }
    origins.check(requireKeys);
    if (!requireKeys && !isLoopback(host)) {
      throw new IllegalArgumentException(
          "API keys can be left out only on a loopback address, not on " + host);
    }
  }

  /** Returns a builder with the defaults: port 8750 of the loopback address, no TLS, no keys. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns a builder with these settings. Whether keys are required no longer follows its host.
   */
  public Builder toBuilder() {
    return builder()
        .host(host)
        .port(port)
        .requireKeys(requireKeys)
        .allowedHosts(allowedHosts)
        .origins(origins)
        .console(console)
        .qdrantPorts(qdrantPorts)
        .qdrantSmallNumbers(qdrantSmallNumbers)
        .tls(tls)
        .adminKey(adminKey)
        .issuers(issuers)
        .embeddingUrls(embeddingUrls)
        .embeddingKeys(embeddingKeys)
        .models(models)
        .limits(limits)
        .drainMs(drainMs)
        .audit(audit);
  }

  /** Returns whether a gateway can be asked to listen on this port. */
  public static boolean isPort(int port) {
    return port >= 0 && port <= PORT_MAX;
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("unknown host " + host, e);
    }
  }

  /** Collects settings; not for use by several threads. */
  public static final class Builder {
    private String host = "127.0.0.1";
    private int port = DEFAULT_PORT;
    private Optional<Boolean> requireKeys = Optional.empty();
    private List<String> allowedHosts = List.of();
    private Origins origins = Origins.NONE;
    private boolean console = true;
    private List<Integer> qdrantPorts = List.of();
    private boolean qdrantSmallNumbers;
    private Optional<TlsFiles> tls = Optional.empty();
    private Optional<Path> adminKey = Optional.empty();
    private Optional<Path> issuers = Optional.empty();
    private List<URI> embeddingUrls = List.of();
    private Optional<Path> embeddingKeys = Optional.empty();
    private LocalModels models = LocalModels.none();
    private Limits limits = Limits.defaults();
    private long drainMs;
    private AuditSettings audit = AuditSettings.DEFAULT;

    private Builder() {}

    public Builder host(String value) {
      host = value;
      return this;
    }

    public Builder port(int value) {
      port = value;
      return this;
    }

    /** Without this call, keys are required exactly when the host is not a loopback address. */
    public Builder requireKeys(boolean value) {
      requireKeys = Optional.of(value);
      return this;
    }

    public Builder allowedHosts(List<String> value) {
      allowedHosts = value;
      return this;
    }

    public Builder origins(Origins value) {
      origins = value;
      return this;
    }

    public Builder console(boolean value) {
      console = value;
      return this;
    }

    public Builder qdrantPorts(List<Integer> value) {
      qdrantPorts = value;
      return this;
    }

    public Builder qdrantSmallNumbers(boolean value) {
      qdrantSmallNumbers = value;
      return this;
    }

    public Builder tls(Optional<TlsFiles> value) {
      tls = value;
      return this;
    }

    public Builder adminKey(Optional<Path> value) {
      adminKey = value;
      return this;
    }

    public Builder issuers(Optional<Path> value) {
      issuers = value;
      return this;
    }

    public Builder embeddingUrls(List<URI> value) {
      embeddingUrls = value;
      return this;
    }

    public Builder embeddingKeys(Optional<Path> value) {
      embeddingKeys = value;
      return this;
    }

    public Builder models(LocalModels value) {
      models = value;
      return this;
    }

    public Builder limits(Limits value) {
      limits = value;
      return this;
    }

    public Builder drainMs(long value) {
      drainMs = value;
      return this;
    }

    public Builder audit(AuditSettings value) {
      audit = value;
      return this;
    }

    /**
     * Returns the settings.
     *
     * @throws IllegalArgumentException that names the setting and its range
     */
    public GatewayConfig build() {
      return new GatewayConfig(
          host,
          port,
          requireKeys.orElseGet(() -> !isLoopback(host)),
          allowedHosts,
          origins,
          console,
          qdrantPorts,
          qdrantSmallNumbers,
          tls,
          adminKey,
          issuers,
          embeddingUrls,
          embeddingKeys,
          models,
          limits,
          drainMs,
          audit);
    }
  }
}
