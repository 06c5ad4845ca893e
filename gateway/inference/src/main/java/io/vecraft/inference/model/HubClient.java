package io.vecraft.inference.model;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.common.base.Throwables;
import io.vecraft.common.net.Proxies;
import io.vecraft.common.net.TrustedAuthorities;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests to Hugging Face. Redirects are followed here, so that the token goes to the endpoint
 * alone and not to the hosts that serve large files. For one thread.
 */
final class HubClient implements AutoCloseable {
  private static final int REDIRECTS_MAX = 10;
  private static final int ATTEMPTS_WITHOUT_PROGRESS = 3;
  private static final long PAUSE_MS = 300;
  private static final long ASKED_PAUSE_MS_MAX = 60_000;
  private static final long POLL_MS = 200;

  private final HubSettings settings;
  private final Proxies proxies;
  private @Nullable HttpClient client;

  HubClient(HubSettings settings) {
    this.settings = settings;
    this.proxies = new Proxies(settings.environment());
  }

  /** What the endpoint says about a file. */
  sealed interface Answer {}

  /**
   * A file of a repository.
   *
   * @param etag its SHA-256, or the id that Git gives it
   */
  record Entry(String commit, String etag, long bytes) implements Answer {}

  /**
   * The status 404.
   *
   * @param byHub whether it has the headers of Hugging Face; a mirror and a proxy may lack them
   * @param commit that lacks the file, if the answer names it
   */
  record NotFound(boolean byHub, Optional<String> commit) implements Answer {}

  Answer describe(URI url, Duration timeout) throws InterruptedException {
    URI at = url;
    Optional<String> commit = Optional.empty();
    for (int hop = 0, failures = 0; hop < REDIRECTS_MAX; hop++) {
      HttpResponse<Void> answer;
      try {
        HttpRequest head = request(at).timeout(timeout).HEAD().build();
        answer = client().send(head, HttpResponse.BodyHandlers.discarding());
      } catch (IOException e) {
        throw unreachable(at, e);
      }
      HttpHeaders headers = answer.headers();
      int status = answer.statusCode();
      String code = headers.firstValue("X-Error-Code").orElse("");
      if (status == 404 && (code.isEmpty() || code.equals("EntryNotFound"))) {
        Optional<String> lacking = headers.firstValue("X-Repo-Commit").filter(HubClient::isCommit);
        return new NotFound(!code.isEmpty() || lacking.isPresent(), lacking);
      }
      // The hub answers 401 for a repository that does not exist, so as not to reveal private ones.
      if (status == 404 || (status == 401 && !code.equals("GatedRepo"))) {
        throw ModelException.missing(refusal(url, status).reason());
      }
      if (isTemporary(status) && ++failures < ATTEMPTS_WITHOUT_PROGRESS) {
        Thread.sleep(Math.max(PAUSE_MS * failures, askedPauseMs(answer)));
        continue;
      }
      if (commit.isEmpty()) {
        commit = headers.firstValue("X-Repo-Commit");
      }
      Optional<URI> next = redirect(answer);
      if (next.isEmpty() && status != 200) {
        throw refusal(url, status);
      }
      if (next.isEmpty() || headers.firstValue("X-Linked-Size").isPresent()) {
        return entry(url, commit.orElse(""), headers);
      }
      at = next.get();
    }
    throw new ModelException(url + " redirects more than " + REDIRECTS_MAX + " times");
  }

  static boolean isCommit(String text) {
    return text.matches("[0-9a-f]{40}");
  }

  /** Commit and tag become names of files, so they are checked. */
  private static Entry entry(URI url, String commit, HttpHeaders headers) {
    String etag =
        headers
            .firstValue("X-Linked-Etag")
            .or(() -> headers.firstValue("ETag"))
            .orElse("")
            .replaceAll("^W/|\"", "");
    String size =
        headers
            .firstValue("X-Linked-Size")
            .or(() -> headers.firstValue("Content-Length"))
            .orElse("");
    if (!isCommit(commit) || !etag.matches("[\\w-]{1,128}") || !size.matches("\\d{1,18}")) {
      throw ModelException.temporary(
          url + " does not answer as Hugging Face does: check HF_ENDPOINT and the proxy");
    }
    return new Entry(commit, etag, Long.parseLong(size));
  }

  /** Completes a file that exists. An interrupted transfer continues where it stopped. */
  void download(URI url, Path part, long bytes, LongConsumer progress)
      throws IOException, InterruptedException {
    long most = Files.size(part);
    for (int failures = 0; Files.size(part) < bytes; ) {
      ModelException failure;
      try {
        transfer(url, part, progress);
        failure = ModelException.temporary(url + " ends before its " + bytes + " bytes");
      } catch (ModelException e) {
        failure = e;
      }
      long size = Files.size(part);
      failures = size > most ? 0 : failures + 1;
      most = Math.max(most, size);
      if (size < bytes && (!failure.isTemporary() || failures == ATTEMPTS_WITHOUT_PROGRESS)) {
        throw failure;
      }
      Thread.sleep(PAUSE_MS * failures);
    }
  }

  private void transfer(URI url, Path part, LongConsumer progress)
      throws IOException, InterruptedException {
    URI at = url;
    for (int hop = 0; hop < REDIRECTS_MAX; hop++) {
      HttpResponse<Path> answer = receive(at, part, progress);
      Optional<URI> next = redirect(answer);
      if (next.isEmpty()) {
        if (answer.statusCode() != 200 && answer.statusCode() != 206) {
          Thread.sleep(askedPauseMs(answer));
          throw refusal(url, answer.statusCode());
        }
        return;
      }
      at = next.get();
    }
    throw new ModelException(url + " redirects more than " + REDIRECTS_MAX + " times");
  }

  private HttpResponse<Path> receive(URI url, Path part, LongConsumer progress)
      throws IOException, InterruptedException {
    long size = Files.size(part);
    HttpRequest.Builder request = request(url);
    if (size > 0) {
      request.header("Range", "bytes=" + size + "-");
    }
    HttpResponse.BodyHandler<Path> intoFile =
        head ->
            switch (head.statusCode()) {
              case 200 -> BodySubscribers.ofFile(part, WRITE, TRUNCATE_EXISTING);
              case 206 -> BodySubscribers.ofFile(part, WRITE, APPEND);
              default -> BodySubscribers.replacing(part);
            };
    var answer = client().sendAsync(request.build(), intoFile);
    try {
      // The timeout of a request ends with the headers, so the file is watched for a stall.
      for (long changed = System.nanoTime();
          System.nanoTime() - changed < settings.stall().toNanos(); ) {
        try {
          return answer.get(POLL_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          long now = Files.size(part);
          changed = now == size ? changed : System.nanoTime();
          size = now;
          progress.accept(size);
        }
      }
      throw ModelException.temporary(
          "%s has sent nothing for %d s (HF_HUB_DOWNLOAD_TIMEOUT)"
              .formatted(url.getHost(), settings.stall().toSeconds()));
    } catch (ExecutionException e) {
      throw ModelException.temporary(
          "the download from %s to %s failed: %s".formatted(url.getHost(), part, cause(e)));
    } finally {
      answer.cancel(true);
    }
  }

  private HttpRequest.Builder request(URI url) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .timeout(settings.stall())
            .header("User-Agent", "vecraft")
            .header("Accept-Encoding", "identity");
    URI endpoint = settings.endpoint();
    if (url.getScheme().equals(endpoint.getScheme())
        && Objects.equals(url.getRawAuthority(), endpoint.getRawAuthority())) {
      settings.token().ifPresent(token -> request.header("Authorization", "Bearer " + token));
    }
    proxies
        .route(url)
        .flatMap(Proxies.Route::authorization)
        .ifPresent(value -> request.header("Proxy-Authorization", value));
    return request;
  }

  private static Optional<URI> redirect(HttpResponse<?> answer) {
    return answer.statusCode() / 100 == 3
        ? answer.headers().firstValue("Location").map(answer.uri()::resolve)
        : Optional.empty();
  }

  /** A longer pause would look like a hang, so the download fails instead. */
  private static long askedPauseMs(HttpResponse<?> answer) {
    long asked = RetryAfter.millis(answer.headers(), Instant.now()).orElse(0);
    return isTemporary(answer.statusCode()) && asked <= ASKED_PAUSE_MS_MAX ? asked : 0;
  }

  private static boolean isTemporary(int status) {
    return status == 408 || status == 429 || status >= 500;
  }

  private static ModelException refusal(URI url, int status) {
    String message = url + " answered " + status;
    return switch (status) {
      case 401, 403, 404 ->
          new ModelException(
              message
                  + ": check the name and revision of the model, and the proxy; a private or gated"
                  + " model needs HF_TOKEN");
      case 407 -> new ModelException(message + ": the proxy needs another user or password");
      default ->
          isTemporary(status) ? ModelException.temporary(message) : new ModelException(message);
    };
  }

  private ModelException unreachable(URI url, IOException failure) {
    Optional<String> refusal = TrustedAuthorities.refusal(failure);
    if (refusal.isPresent()) {
      return new ModelException(
          "%s answers, but %s; name its authority in SSL_CERT_FILE"
              .formatted(url.getHost(), refusal.get()));
    }
    return ModelException.temporary(
        ("%s is not reachable%s (%s): check the network, HTTPS_PROXY and HF_ENDPOINT, or use a"
                + " folder with the model")
            .formatted(
                url.getAuthority(),
                proxies.route(url).map(proxy -> " through " + proxy).orElse(""),
                cause(failure)));
  }

  private static String cause(Exception failure) {
    Throwable root = Throwables.getRootCause(failure);
    return root instanceof UnresolvedAddressException
        ? "its name is not found"
        : Objects.requireNonNullElse(root.getMessage(), "no connection");
  }

  private HttpClient client() {
    if (client == null) {
      client =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .connectTimeout(Duration.ofSeconds(10))
              .proxy(proxies)
              .sslContext(TrustedAuthorities.context(Optional.empty(), "REQUESTS_CA_BUNDLE"))
              .build();
    }
    return client;
  }

  @Override
  public void close() {
    if (client != null) {
      client.shutdownNow();
    }
  }
}
