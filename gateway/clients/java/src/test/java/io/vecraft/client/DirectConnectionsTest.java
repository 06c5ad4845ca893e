package io.vecraft.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that their own thread sends, against a server that answers with given bytes. */
class DirectConnectionsTest {
  private static final String OK = "HTTP/1.1 200 OK\r\n";
  private static final String A = "{\"id\":\"a\"}";
  private static final String SIZED = "Content-Length: 10\r\n\r\n" + A;
  private static final String CHUNKED = OK + "Transfer-Encoding: chunked\r\n\r\n";

  /** At the end of an answer: the server closes the connection. */
  private static final String CLOSE = "<close>";

  private record Request(String head, Socket connection) {}

  /** Answers requests without a body: as told, then with the record that they ask for. */
  private static final class Server implements AutoCloseable {
    final List<Request> requests = new CopyOnWriteArrayList<>();
    final Queue<String> answers = new ConcurrentLinkedQueue<>();
    final ExecutorService threads = Executors.newCachedThreadPool();
    final ServerSocket listener;

    Server(String... answers) throws IOException {
      this(ServerSocketFactory.getDefault());
      this.answers.addAll(List.of(answers));
    }

    Server(ServerSocketFactory sockets) throws IOException {
      listener = sockets.createServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
      threads.submit(() -> {
        while (true) {
          Socket connection = listener.accept();
          threads.submit(() -> serve(connection));
        }
      });
    }

    private boolean serve(Socket connection) throws IOException {
      try (connection) {
        var in = new BufferedReader(new InputStreamReader(connection.getInputStream(), ISO_8859_1));
        for (String head = in.readLine(); head != null; head = in.readLine()) {
          String record = "{\"id\":\"" + head.replaceAll(".*/vectors/| .*", "") + "\"}";
          for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
            head += "\n" + line;
          }
          String answer = answers.poll();
          requests.add(new Request(head, connection));
          if (answer == null) {
            answer = OK + "Content-Length: " + record.length() + "\r\n\r\n" + record;
          }
          connection.getOutputStream().write(answer.replace(CLOSE, "").getBytes(ISO_8859_1));
          if (answer.endsWith(CLOSE)) {
            break;
          }
        }
        return true;
      }
    }

    String address() {
      return "127.0.0.1:" + listener.getLocalPort();
    }

    VecraftClient.Builder builder() {
      return new VecraftClient.Builder(Map.of()).endpoint(address()).retries(RetryPolicy.NONE);
    }

    long connections() {
      return requests.stream().map(Request::connection).distinct().count();
    }

    @Override
    public void close() throws IOException {
      listener.close();
      threads.shutdown();
    }
  }

  private static void reads(VecraftClient client, String... ids) {
    for (String id : ids) {
      assertThat(client.get("c", id).id()).isEqualTo(id);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        OK + SIZED,
        CHUNKED + "4;note=1\r\n{\"id\r\n6\r\n\":\"a\"}\r\n0\r\nX-Trailer: 1\r\n\r\n",
        "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n" + OK + SIZED
      })
  void aConnectionIsKept(String answer) throws IOException {
    try (Server server = new Server(answer);
        VecraftClient client =
            server.builder().endpoint(server.address() + "/behind").apiKey("key").build()) {
      reads(client, "a", "b");
      assertThat(server.connections()).isEqualTo(1);
      assertThat(server.requests.get(1).head().lines())
          .startsWith("GET /behind/v1/collections/c/vectors/b HTTP/1.1")
          .contains("Host: " + server.address(), "Authorization: Bearer key")
          .contains("User-Agent: vecraft-java");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        OK + "\r\n" + A + CLOSE,
        OK + "Connection: Close\r\n" + SIZED,
        "HTTP/1.0 200 OK\r\n" + SIZED,
        OK + SIZED + OK + SIZED
      })
  void aConnectionEndsWithItsLastAnswer(String answer) throws IOException {
    try (Server server = new Server(answer);
        VecraftClient client = server.builder().build()) {
      reads(client, "a", "b");
      assertThat(server.connections()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        OK,
        OK + "Content-Length: 11\r\n\r\n" + A,
        OK + "Content-Length: -1\r\n\r\n" + A,
        CHUNKED + "a\r\n" + A + "\r\n",
        CHUNKED + "9\r\n" + A + "\r\n0\r\n\r\n",
        "SSH-2.0-OpenSSH\r\n"
      })
  void aBrokenAnswerFails(String answer) throws IOException {
    try (Server server = new Server(answer + CLOSE);
        VecraftClient client = server.builder().build()) {
      assertThatThrownBy(() -> client.get("c", "a"))
          .isInstanceOf(ConnectionFailedException.class)
          .hasMessageContaining("no answer from http://" + server.address());
      reads(client, "b");
    }
  }

  @Test
  void anIdleConnectionThatTheServerLeftCostsNoAttempt() throws IOException {
    try (Server server = new Server();
        VecraftClient client = server.builder().build()) {
      reads(client, "a");
      server.requests.get(0).connection().shutdownOutput();
      reads(client, "b");
      server
          .requests
          .get(1)
          .connection()
          .getOutputStream()
          .write((OK + SIZED).getBytes(ISO_8859_1));
      reads(client, "c");
      assertThat(server.connections()).isEqualTo(3);
    }
  }

  @Test
  void aConnectionThatCannotBeMadeSaysWhatToDo() throws IOException {
    try (Socket bound = new Socket()) {
      bound.bind(new InetSocketAddress("127.0.0.1", 0));
      var builder = new VecraftClient.Builder(Map.of()).retries(RetryPolicy.NONE);
      try (VecraftClient client = builder.endpoint("127.0.0.1:" + bound.getLocalPort()).build()) {
        assertThatThrownBy(() -> client.get("c", "a"))
            .isInstanceOf(ConnectionFailedException.class)
            .hasMessageContaining("refused; start a server with");
      }
    }
  }

  @Test
  void aServerThatStallsWithinItsAnswerIsLate() throws IOException {
    try (Server server = new Server(OK + "Content-Length: 9\r\n\r\n{");
        VecraftClient client = server.builder().timeout(Duration.ofMillis(100)).build()) {
      assertThatThrownBy(() -> client.get("c", "a"))
          .isInstanceOf(DeadlineExceededException.class)
          .hasMessageContaining("no complete answer within 100 ms");
    }
  }

  @Test
  void anInterruptAndClosingEndTheCallAndItsConnection() throws IOException {
    try (Server server = new Server("")) {
      VecraftClient client = server.builder().retries(MockServer.QUICK).build();
      Thread caller = Thread.currentThread();
      server.threads.execute(() -> {
        Awaitility.await().forever().until(() -> server.requests.size() == 1);
        caller.interrupt();
      });
      assertThatThrownBy(() -> client.get("c", "a")).hasMessageContaining("interrupted");
      assertThat(Thread.interrupted()).isTrue();
      reads(client, "b");
      assertThat(server.connections()).isEqualTo(2);

      server.answers.add("");
      server.threads.execute(() -> {
        Awaitility.await().forever().until(() -> server.requests.size() == 3);
        client.close();
      });
      assertThatThrownBy(() -> client.get("c", "c")).hasMessageContaining("the client is closed");
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> server.requests.stream().allMatch(r -> r.connection().isClosed()));
    }
  }

  @Test
  void threadsGetTheirOwnAnswers() throws IOException {
    try (Server server = new Server();
        VecraftClient client = server.builder().build()) {
      List<CompletableFuture<Void>> readers = new ArrayList<>();
      for (String thread : List.of("p", "q", "r", "s")) {
        String[] ids = IntStream.range(0, 50).mapToObj(i -> thread + i).toArray(String[]::new);
        readers.add(CompletableFuture.runAsync(() -> reads(client, ids), server.threads));
      }
      readers.forEach(CompletableFuture::join);
      assertThat(server.connections()).isLessThanOrEqualTo(4);
    }
  }

  @Test
  void partsThatEndAtOnceDoNotFillTheStack() {
    var parts = IntStream.range(0, 100_000).iterator();
    assertThat(InOrder.run(parts, CompletableFuture::completedFuture).join()).hasSize(100_000);
  }

  @Test
  void theProxyAndTheClientOfTheCallerAreUsed() throws Exception {
    ProxySelector before = ProxySelector.getDefault();
    try (Server server = new Server()) {
      var proxy = ProxySelector.of((InetSocketAddress) server.listener.getLocalSocketAddress());
      HttpClient own =
          HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(proxy).build();
      try (VecraftClient client = server.builder().httpClient(own).build()) {
        reads(client, "a");
      } finally {
        // Other tests look for threads that are left.
        if (own instanceof AutoCloseable closeable) {
          closeable.close();
        }
      }
      ProxySelector.setDefault(proxy);
      try (VecraftClient client = server.builder().endpoint("db.invalid").build()) {
        reads(client, "b");
      }
      assertThat(server.requests).hasSize(2).allMatch(r -> r.head().startsWith("GET http://"));
    } finally {
      ProxySelector.setDefault(before);
    }
  }

  @Test
  void tlsChecksTheAuthorityAndTheName(@TempDir Path folder) throws Exception {
    SSLContext tls = selfSigned(folder.resolve("keys.p12"));
    try (Server server = new Server(tls.getServerSocketFactory())) {
      String endpoint = "https://" + server.address();
      try (VecraftClient client = server.builder().endpoint(endpoint).sslContext(tls).build()) {
        reads(client, "a", "b");
        assertThat(server.connections()).isEqualTo(1);
        server.requests.get(0).connection().shutdownOutput();
        reads(client, "c");
      }
      for (VecraftClient.Builder distrusting :
          List.of(
              server.builder().endpoint(endpoint),
              server
                  .builder()
                  .endpoint(endpoint.replace("127.0.0.1", "localhost"))
                  .sslContext(tls))) {
        try (VecraftClient client = distrusting.build()) {
          assertThatThrownBy(() -> client.get("c", "a"))
              .isInstanceOf(ConnectionFailedException.class)
              .hasCauseInstanceOf(SSLHandshakeException.class);
        }
      }
      assertThat(server.requests).hasSize(3);
    }
  }

  /** Has a certificate for the address 127.0.0.1 alone, and trusts it. */
  private static SSLContext selfSigned(Path file) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=test"));
    command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-storepass", "secret"));
    command.addAll(List.of("-keystore", file.toString()));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    KeyStore store = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, "secret".toCharArray());
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return tls;
  }

  @Test
  void aNameWithAnUnderscoreIsAnEndpoint() {
    Endpoint endpoint = Endpoint.of("vecraft_backend:8080/db/", "endpoint");
    assertThat(endpoint.host()).isEqualTo("vecraft_backend");
    assertThat(endpoint.port()).isEqualTo(8080);
    assertThat(endpoint.uri().getPath()).isEqualTo("/db");
  }
}
