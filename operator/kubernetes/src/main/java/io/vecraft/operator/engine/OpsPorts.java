package io.vecraft.operator.engine;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Maps;
import com.google.common.net.HostAndPort;
import io.fabric8.kubernetes.api.model.Pod;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reads the health and the metrics of Pods, which need neither a key nor the gateways. All Pods are
 * asked at once, for a few seconds at most, and one that does not answer reports nothing.
 */
public final class OpsPorts {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final long PATIENCE_S = 3;
  private static final String READINESS_OF_JOURNAL = "/readyz?role=journal";

  private OpsPorts() {}

  /** Empty while the Pod has no address. */
  public static Optional<HostAndPort> of(Pod pod) {
    return Optional.ofNullable(pod.getStatus())
        .map(status -> status.getPodIP())
        .flatMap(address ->
            pod.getSpec().getContainers().stream()
                .flatMap(container -> container.getPorts().stream())
                .filter(port -> "ops".equals(port.getName()))
                .findFirst()
                .map(port -> HostAndPort.fromParts(address, port.getContainerPort())));
  }

  /** Whether the member of etcd in a Pod says that it is ready. */
  public static boolean isEtcdReady(Pod pod, int port) {
    return Optional.ofNullable(pod.getStatus())
        .map(status -> status.getPodIP())
        .map(address -> get(HostAndPort.fromParts(address, port), "/readyz").join())
        .filter(answer -> answer.strip().equals("ok"))
        .isPresent();
  }

  /** Why Pods are not ready, by their names in the given order, and by the names of the checks. */
  public static Map<String, Map<String, String>> problems(List<Pod> pods) {
    return problems(pods, "/readyz");
  }

  /** The same for the role journal alone. */
  public static Map<String, Map<String, String>> problemsOfJournal(List<Pod> pods) {
    return problems(pods, READINESS_OF_JOURNAL);
  }

  /** Whether the journal node of each Pod says that it works. Silent Pods are left out. */
  public static Map<String, Boolean> workOfJournal(List<Pod> pods) {
    return Maps.transformValues(
        Maps.filterValues(ask(pods, READINESS_OF_JOURNAL), answer -> answer.has("ready")),
        answer -> answer.path("ready").asBoolean());
  }

  private static Map<String, Map<String, String>> problems(List<Pod> pods, String path) {
    return new LinkedHashMap<>(Maps.transformValues(ask(pods, path), OpsPorts::problems));
  }

  private static Map<String, String> problems(JsonNode answer) {
    var problems = new HashMap<String, String>();
    answer.path("problems").forEachEntry((check, text) -> problems.put(check, text.asText()));
    return problems;
  }

  private static Map<String, JsonNode> ask(List<Pod> pods, String path) {
    var asked = new LinkedHashMap<String, CompletableFuture<String>>();
    for (Pod pod : pods) {
      of(pod).ifPresent(port -> asked.put(pod.getMetadata().getName(), get(port, path)));
    }
    return new LinkedHashMap<>(Maps.transformValues(asked, answer -> parse(answer.join())));
  }

  private static JsonNode parse(String json) {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException _) {
      return JSON.missingNode();
    }
  }

  static CompletableFuture<String> get(HostAndPort port, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + port + path))
            .timeout(Duration.ofSeconds(PATIENCE_S))
            .build();
    return Connections.plain()
        .sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body)
        .orTimeout(PATIENCE_S, TimeUnit.SECONDS)
        .exceptionally(_ -> "");
  }
}
