package io.vecraft.operator.kubernetes;

import com.google.common.reflect.Reflection;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.internal.PortForwarderWebsocket;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.fabric8.kubernetes.client.http.StandardWebSocketBuilder;
import io.fabric8.kubernetes.client.http.WebSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The forwarded ports of all tests.
 *
 * <p>The JDK's WebSocket refuses a message while the previous one is being sent. Fabric8 7.8
 * ignores that refusal, so its forwarded ports lose bytes when the API server reads slowly. This
 * one waits instead.
 */
final class LosslessForward {
  private static final long CONNECT_TIMEOUT_MS = 10_000;

  private LosslessForward() {}

  /** Forwards a free local port to a port of one of the Service's Pods. */
  static LocalPortForward toService(
      KubernetesClient client, String namespace, String service, int port) throws IOException {
    Map<String, String> selector =
        client.services().inNamespace(namespace).withName(service).get().getSpec().getSelector();
    Pod pod =
        client.pods().inNamespace(namespace).withLabels(selector).list().getItems().getFirst();
    return toPod(client, pod, port);
  }

  static LocalPortForward toPod(KubernetesClient client, Pod pod, int port) throws IOException {
    return toPod(client, pod.getMetadata().getNamespace(), pod.getMetadata().getName(), port);
  }

  static LocalPortForward toPod(KubernetesClient client, String namespace, String pod, int port)
      throws IOException {
    URI address =
        URI.create(client.getMasterUrl().toString())
            .resolve("api/v1/namespaces/%s/pods/%s".formatted(namespace, pod));
    return new PortForwarderWebsocket(
            waiting(client.getHttpClient()), Thread::startVirtualThread, CONNECT_TIMEOUT_MS)
        .forward(address.toURL(), port, InetAddress.getLoopbackAddress(), 0);
  }

  private static HttpClient waiting(HttpClient http) {
    return Reflection.newProxy(
        HttpClient.class,
        (_, method, arguments) -> {
          if (!method.getName().equals("newWebSocketBuilder")) {
            return method.invoke(http, arguments);
          }
          return new StandardWebSocketBuilder((StandardHttpClient<?, ?, ?>) http) {
            @Override
            public CompletableFuture<WebSocket> buildAsync(WebSocket.Listener listener) {
              return super.buildAsync(waiting(listener));
            }
          };
        });
  }

  private static WebSocket.Listener waiting(WebSocket.Listener listener) {
    return Reflection.newProxy(
        WebSocket.Listener.class,
        (_, method, arguments) ->
            method.getName().equals("onOpen")
                ? method.invoke(listener, waiting((WebSocket) arguments[0]))
                : method.invoke(listener, arguments));
  }

  private static WebSocket waiting(WebSocket socket) {
    return Reflection.newProxy(
        WebSocket.class,
        (_, method, arguments) -> {
          while (method.getName().equals("send") && socket.queueSize() > 0) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1));
          }
          return method.invoke(socket, arguments);
        });
  }
}
