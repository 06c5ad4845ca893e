package io.vecraft.inference.embedding;

import io.vecraft.common.net.Proxies;
import io.vecraft.common.net.TrustedAuthorities;
import io.vecraft.common.net.WholeAnswer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** Calls of the services that embed and rerank. */
final class ServiceHttp {
  private static final long ANSWER_BYTES_MAX = 256L << 20;
  private static final Proxies PROXIES = new Proxies(System.getenv());

  private ServiceHttp() {}

  /** A client that the providers of a server can share. */
  static HttpClient client(EmbeddingPolicy policy) {
    return HttpClient.newBuilder()
        // No offer to upgrade to HTTP/2: some model servers drop the body of such a request.
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(5))
        .followRedirects(HttpClient.Redirect.NEVER)
        .proxy(PROXIES)
        .sslContext(TrustedAuthorities.context(policy.keyDirectory()))
        .build();
  }

  static Optional<Proxies.Route> proxy(URI url) {
    return PROXIES.route(url);
  }

  /** Sends JSON, and waits for the whole answer. */
  static HttpResponse<byte[]> post(
      HttpClient client, URI url, Optional<SecretRef> key, byte[] body, long timeoutNanos)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .timeout(Duration.ofNanos(Math.max(1, timeoutNanos)))
            .header("Content-Type", "application/json")
            .header("Accept", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    key.map(SecretRef::secret)
        .ifPresent(secret -> {
          request.header("Authorization", "Bearer " + secret);
          // Only Azure's URLs have a query. It wants a key in this header, but not a JSON web
          // token.
          if (url.getRawQuery() != null && !secret.startsWith("eyJ")) {
            request.header("api-key", secret);
          }
        });
    proxy(url)
        .flatMap(Proxies.Route::authorization)
        .ifPresent(value -> request.header("Proxy-Authorization", value));
    return WholeAnswer.of(
        client,
        request.build(),
        HttpResponse.BodyHandlers.limiting(
            HttpResponse.BodyHandlers.ofByteArray(), ANSWER_BYTES_MAX));
  }
}
