package io.vecraft.operator.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GatewayTest {
  private final HttpServer server;
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final List<Integer> ports = new CopyOnWriteArrayList<>();
  private volatile int status = 200;
  private volatile String answer = "{}";

  GatewayTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String body =
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            asked.add(
                "%s %s %s".formatted(exchange.getRequestMethod(), exchange.getRequestURI(), body));
            ports.add(exchange.getRemoteAddress().getPort());
            byte[] text = answer.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, text.length);
            exchange.getResponseBody().write(text);
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private Gateway gateway() {
    return new Gateway(
        Connections.plain(),
        "http://%s:%d"
            .formatted(server.getAddress().getHostString(), server.getAddress().getPort()),
        "key",
        "test");
  }

  @Test
  void aNodeIsToldWithABodyAndToStayWithNone() throws Exception {
    assertThat(gateway().leave("s-1", false)).isTrue();
    gateway().stay("s-1");
    assertThat(asked).containsExactly("PUT /v1/nodes/s-1/drain {}", "DELETE /v1/nodes/s-1/drain ");
  }

  @Test
  void aConnectionToSomethingElseThanAGatewayIsNotUsedAgain() throws Exception {
    status = 404;
    answer = "not found";
    assertThatThrownBy(() -> gateway().stay("s-1")).hasMessageContaining("no response");
    status = 200;
    answer = "{}";
    gateway().stay("s-1");
    assertThat(ports).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void aNodeThatNobodyKnowsCannotLeaveAndMayStay() throws Exception {
    status = 404;
    answer = "{\"error\":{\"code\":\"not_found\",\"message\":\"no node\",\"field\":\"node\"}}";
    assertThat(gateway().leave("s-1", false)).isFalse();
    gateway().stay("s-1");
  }

  @Test
  void gatewaysThatDoNotKnowThePathSayNothingOfANode() {
    status = 404;
    answer = "{\"error\":{\"code\":\"not_found\",\"message\":\"there is nothing\"}}";
    assertThatThrownBy(() -> gateway().leave("s-1", false)).isInstanceOf(GatewayException.class);
  }

  @Test
  void aCallIsSentOnceAndLeavesNoThread() {
    status = 503;
    answer = "{\"error\":{\"code\":\"unavailable\",\"message\":\"no leader\"}}";
    assertThatThrownBy(() -> gateway().list())
        .isInstanceOfSatisfying(GatewayException.class, e -> assertThat(e.isTransient()).isTrue())
        .hasMessage("no leader [unavailable]");
    assertThat(asked).hasSize(1);
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().startsWith("vecraft-client"))
        .allSatisfy(thread -> assertThat(thread.join(Duration.ofSeconds(30))).isTrue());
  }

  @Test
  void thePageOfAProxyDoesNotMeanThatACollectionIsGone() {
    status = 404;
    answer = "<html>not found</html>";
    assertThatThrownBy(() -> gateway().drop("c"))
        .isInstanceOfSatisfying(GatewayException.class, e -> assertThat(e.isTransient()).isTrue())
        .hasMessageStartingWith("no response from http://");
  }

  @Test
  void aRefusalIsNoAnswerForLater() {
    status = 409;
    answer = "{\"error\":{\"code\":\"conflict\",\"message\":\"too few\"}}";
    assertThatThrownBy(() -> gateway().leave("s-1", false))
        .isInstanceOfSatisfying(GatewayException.class, e -> assertThat(e.isTransient()).isFalse())
        .hasMessage("too few [conflict]");
  }

  @Test
  void aRefusalNamesTheFieldThatItIsAbout() {
    status = 400;
    answer =
        "{\"error\":{\"code\":\"invalid_argument\",\"message\":\"is not"
            + " allowed\",\"field\":\"embedding.url\"}}";
    assertThatThrownBy(() -> gateway().create("c", JsonNodeFactory.instance.objectNode()))
        .isInstanceOfSatisfying(
            GatewayException.class, e -> assertThat(e.field()).isEqualTo("embedding.url"))
        .hasMessage("is not allowed [invalid_argument: embedding.url]");
  }
}
