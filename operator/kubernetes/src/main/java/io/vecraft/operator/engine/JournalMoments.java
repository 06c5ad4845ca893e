package io.vecraft.operator.engine;

import com.google.common.net.HostAndPort;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * What the metrics of journal nodes say about time. They still answer when the gateways are gone.
 * Each value is the largest of all nodes, in milliseconds since 1970, and 0 if none reports it.
 *
 * @param now the time of their machines
 * @param recoverable the newest moment that the archive can restore
 */
public record JournalMoments(long now, long recoverable) {
  private static final long PATIENCE_S = 3;

  /** Asks all nodes at once, and waits for a few seconds at most. */
  public static JournalMoments of(List<HostAndPort> nodes) {
    List<CompletableFuture<String>> asked = nodes.stream().map(JournalMoments::metrics).toList();
    List<String> lines =
        asked.stream().map(CompletableFuture::join).flatMap(String::lines).toList();
    return new JournalMoments(
        largest(lines, "vecraft_machine_time_seconds "),
        largest(lines, "vecraft_archive_recoverable_seconds "));
  }

  private static CompletableFuture<String> metrics(HostAndPort node) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + node + "/metrics"))
            .timeout(Duration.ofSeconds(PATIENCE_S))
            .build();
    return Connections.plain()
        .sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body)
        .orTimeout(PATIENCE_S, TimeUnit.SECONDS)
        .exceptionally(_ -> "");
  }

  private static long largest(List<String> lines, String name) {
    return lines.stream()
        .filter(line -> line.startsWith(name))
        .mapToLong(line -> Math.round(1e3 * Double.parseDouble(line.substring(name.length()))))
        .max()
        .orElse(0);
  }
}
