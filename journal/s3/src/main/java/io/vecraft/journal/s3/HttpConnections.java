package io.vecraft.journal.s3;

import io.vecraft.common.net.Proxies;
import io.vecraft.common.net.TrustedAuthorities;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Opens the connections of the AWS SDK. By itself it would trust no private authority, take {@code
 * HTTP_PROXY} for every scheme, and know no ranges in {@code NO_PROXY}.
 */
final class HttpConnections implements UrlConnectionFactory {
  static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
  static final Proxies PROXIES = new Proxies(System.getenv());

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** A call whose store has vanished then has time for attempts on new connections. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

  /** Idle connections are reused only with the same authenticator and the same socket factory. */
  private static final Authenticator PROXY_USER = new ProxyUser();

  private final SSLSocketFactory sockets;

  private HttpConnections(Optional<Path> credentials) {
    sockets = TrustedAuthorities.context(credentials, "AWS_CA_BUNDLE").getSocketFactory();
  }

  /**
   * A client for a store. The clients that the SDK creates for a workload identity or single
   * sign-on get the same kind of connections from then on.
   *
   * @param credentials directory that may contain the authority of the store
   */
  static SdkHttpClient client(Optional<Path> credentials) {
    System.getProperties()
        .putIfAbsent("software.amazon.awssdk.http.service.impl", Service.class.getName());
    return UrlConnectionHttpClient.create(new HttpConnections(credentials));
  }

  @Override
  public HttpURLConnection createConnection(URI url) {
    try {
      var connection =
          (HttpURLConnection) url.toURL().openConnection(PROXIES.select(url).getFirst());
      connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
      connection.setReadTimeout((int) SILENCE_MAX.toMillis());
      if (connection instanceof HttpsURLConnection https) {
        https.setSSLSocketFactory(sockets);
        // A header would go through the tunnel to the store instead of to the proxy.
        https.setAuthenticator(PROXY_USER);
      } else {
        PROXIES
            .route(url)
            .flatMap(Proxies.Route::authorization)
            .ifPresent(value -> connection.setRequestProperty("Proxy-Authorization", value));
      }
      return connection;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class ProxyUser extends Authenticator {
    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
      if (getRequestorType() != RequestorType.PROXY) {
        return null;
      }
      return PROXIES
          .route(URI.create(getRequestingURL().toString()))
          .flatMap(Proxies.Route::user)
          .orElse(null);
    }
  }

  /** The SDK creates it by its name. */
  public static final class Service implements SdkHttpService {
    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
      return new Builder();
    }
  }

  private static final class Builder implements SdkHttpClient.Builder<Builder> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      return client(Optional.empty());
    }
  }
}
