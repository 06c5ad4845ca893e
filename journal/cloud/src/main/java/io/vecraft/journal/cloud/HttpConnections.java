package io.vecraft.journal.cloud;

import io.vecraft.common.net.Proxies;
import io.vecraft.common.net.TrustedAuthorities;
import java.io.IOException;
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

/**
 * Opens the connections of the vendors' libraries, so that all of them use the same proxies, trust
 * the same private authorities, and notice a store that has vanished.
 */
final class HttpConnections {
  static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** A call whose store has vanished then has time for attempts on new connections. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(15);

  private static final Proxies PROXIES = new Proxies(System.getenv());

  /** Idle connections are reused only with the same authenticator and the same socket factory. */
  private static final Authenticator PROXY_USER = new ProxyUser();

  private final SSLSocketFactory sockets;

  /**
   * @param credentials directory that may contain the authority of the store
   * @param variables of the environment that may name further authorities
   */
  HttpConnections(Optional<Path> credentials, String... variables) {
    sockets = TrustedAuthorities.context(credentials, variables).getSocketFactory();
  }

  HttpURLConnection open(URI url) throws IOException {
    var connection = (HttpURLConnection) url.toURL().openConnection(PROXIES.select(url).getFirst());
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
  }

  /**
   * Why a store has not answered, and what to do about it.
   *
   * @param variable of the environment that names authorities
   */
  static String unreachable(Exception failure, URI store, String variable) {
    return TrustedAuthorities.refusal(failure)
        .map(refusal ->
            "the store answers, but %s; name its authority in %s, or put it into %s next to the credentials"
                .formatted(refusal, variable, TrustedAuthorities.FILE))
        .orElseGet(() ->
            "%s; check the endpoint, %s and that credentials are set"
                .formatted(
                    failure.getMessage(),
                    PROXIES.route(store).map(String::valueOf).orElse("the network")));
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
}
