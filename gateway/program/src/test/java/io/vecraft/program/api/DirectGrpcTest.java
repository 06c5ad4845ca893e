package io.vecraft.program.api;

import static io.vecraft.program.api.DirectPathTest.DIRECT;
import static io.vecraft.program.api.DirectPathTest.growth;
import static io.vecraft.program.api.ErrorAnswers.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import com.linecorp.armeria.common.TlsKeyPair;
import io.qdrant.client.grpc.Points;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.limits.Limits;
import io.vecraft.program.api.RawHttp2.Response;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.SearchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the direct path of gRPC searches with the general one: clients see no difference. */
class DirectGrpcTest {
  private static final String OK = "0";
  private static final String INVALID = "3";
  private static final String NO_KEY = "x-api-key=";
  private static final String QUERY = "collection: 'docs' vector: [1, 0] ";
  private static final String FILTERED = QUERY + "filter: 'n = 1'";
  private static final String METADATA =
      """
      {"n":1,"text":"red shoes","":{"ä€😀":[-0.0,0,1e300,true,false,null,"",[],{}]},"long":"%s"}\
      """
          .formatted("é".repeat(9_000));

  /** A binary header is not ordinary, and this one means nothing to the server. */
  private static final String GENERAL = "general-bin=AA";

  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;
  private static String admin;
  private static String reader;

  @BeforeAll
  static void start() throws Exception {
    server =
        Standalone.start(
            config("keys")
                .requireKeys(true)
                .qdrantPorts(List.of(0))
                .limits(Limits.defaults().with(Limit.IDLE_CONNECTION_MS, 3_600_000))
                .engineLimits(Map.of(EngineLimit.CACHE_BYTES, 0L))
                .build());
    http = new RawHttp(server.port());
    admin = Files.readString(directory.resolve("keys/admin.key")).strip();
    rest("PUT", "/v1/collections/docs", "{\"dimension\":2,\"text_fields\":{\"text\":{}}}");
    String records =
        """
        {"vectors":[{"id":"ä","vector":[1,0],"metadata":%s},{"id":"b","vector":[1,1]}]}\
        """;
    rest("POST", "/v1/collections/docs/vectors", records.formatted(METADATA));
    rest(
        "POST",
        "/v1/collections/docs/search",
        "{\"text\":\"red\",\"consistency_level\":\"strong\"}");
    String key = "{\"name\":\"r\",\"grants\":[\"read:other\"]}";
    reader = json(rest("POST", "/v1/keys", key)).path("key").asText();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static StandaloneConfig.Builder config(String name) {
    return StandaloneConfig.builder(directory.resolve(name)).port(0);
  }

  private static RawHttp.Response rest(String method, String target, String body) {
    RawHttp.Response response = http.send(method, target, body, "X-Api-Key: " + admin);
    assertThat(response.status()).as(response.text()).isLessThan(300);
    return response;
  }

  /** A call may be counted after its answer, but before its connection serves the next request. */
  private static Map<String, Double> counts(RawHttp2 connection) throws Exception {
    call(connection, new byte[0], ":method=PUT");
    return DirectPathTest.counts(rest("GET", "/metrics", ""));
  }

  /** The headers of a search, with changes as {@code name=value}; no value removes one. */
  private static Map<String, String> headers(String... changes) {
    var headers = new LinkedHashMap<String, String>();
    headers.put(":method", "POST");
    headers.put(":scheme", "http");
    headers.put(":path", "/vecraft.v1.VectorSearchService/Search");
    headers.put(":authority", "localhost");
    headers.put("content-type", "application/grpc");
    headers.put("x-api-key", admin);
    headers.put("x-request-id", "same");
    for (String change : changes) {
      String[] parts = change.split("=", 2);
      headers.put(parts[0], parts[1]);
    }
    headers.values().removeIf(String::isEmpty);
    return headers;
  }

  private static byte[] search(String text) throws IOException {
    return framed(TextFormat.parse(text, SearchRequest.class).toByteArray());
  }

  private static byte[] framed(byte[] message) {
    return ByteBuffer.allocate(5 + message.length)
        .put((byte) 0)
        .putInt(message.length)
        .put(message)
        .array();
  }

  /** A search with an unknown field of so many bytes. */
  private static byte[] padded(int bytes) throws IOException {
    var request = TextFormat.parse(QUERY, SearchRequest.class).toBuilder();
    var field = UnknownFieldSet.newBuilder();
    field.mergeLengthDelimitedField(999, ByteString.copyFrom(new byte[bytes]));
    return framed(request.setUnknownFields(field.build()).build().toByteArray());
  }

  private static SearchResponse message(Response response) throws IOException {
    byte[] body = response.body.toByteArray();
    assertThat(ByteBuffer.wrap(body).getInt(1)).isEqualTo(body.length - 5);
    return SearchResponse.parseFrom(Arrays.copyOfRange(body, 5, body.length));
  }

  private static Response call(RawHttp2 connection, byte[] body, String... changes)
      throws Exception {
    int stream = connection.open(headers(changes));
    connection.data(stream, body, true);
    return connection.await(stream);
  }

  /** A connection after its first search, which takes the general path. */
  private static RawHttp2 connect() throws Exception {
    var connection = new RawHttp2(server.port());
    assertThat(call(connection, search(QUERY)).status()).isEqualTo(OK);
    return connection;
  }

  /** A request, its status, and whether the direct path answers it. */
  record Case(String status, boolean direct, byte[] body, List<String> headers) {}

  private static Case direct(String status, byte[] body, String... headers) {
    return new Case(status, true, body, List.of(headers));
  }

  private static Case general(String status, byte[] body, String... headers) {
    return new Case(status, false, body, List.of(headers));
  }

  static Stream<Case> cases() throws IOException {
    byte[] query = search(QUERY);
    byte[] compressed = query.clone();
    compressed[0] = 1;
    return Stream.of(
        direct(OK, query),
        direct(OK, search(QUERY + "k: 1 include_vector: true metadata_as_json: true")),
        direct(OK, search(QUERY + "text: 'red'")),
        direct(OK, query, "content-type=application/grpc+proto", "grpc-accept-encoding=gzip"),
        direct(OK, query, "grpc-timeout=1M", "x-timeout-ms=20000"),
        direct(OK, query, "grpc-timeout=99999999H"),
        direct(OK, padded(40_000)),
        direct("16", query, NO_KEY),
        direct("16", query, "x-api-key=wrong"),
        direct("7", query, "x-api-key=" + reader),
        direct(INVALID, query, "x-session-token=abc"),
        direct(INVALID, query, "x-timeout-ms=0"),
        direct(INVALID, search(QUERY + "k: 100000000")),
        direct(INVALID, search(QUERY + "mode: '100% ä'")),
        direct(INVALID, search("")),
        general(INVALID, search("collection: 'docs' vector: [1, 0, 0]")),
        general("5", search("collection: 'none' vector: [1, 0]")),
        general(OK, search(FILTERED)),
        general(OK, search(QUERY + "exact: true")),
        general(OK, padded(70_000)),
        general(OK, query, "grpc-timeout=0m"),
        general(OK, query, "content-length=" + query.length),
        general(OK, query, ":authority="),
        general("16", query, "x-api-key=vk_0123456789abcdef_" + "u".repeat(43)),
        general(INVALID, framed(new byte[] {-1, -1, -1})),
        general("14", Arrays.copyOf(query, query.length - 1)),
        general("14", compressed),
        general("14", new byte[0]),
        general(INVALID, query, "grpc-timeout=soon"),
        general("405", query, ":method=PUT"),
        general("415", query, "content-type=application/json"),
        general("415", query, "content-type=application/grpc+json"),
        general("400", query, "expect=more"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void bothPathsAnswerAndCountAlike(Case c) throws Exception {
    try (RawHttp2 connection = connect()) {
      Map<String, Double> before = counts(connection);
      Response first = call(connection, c.body(), c.headers().toArray(String[]::new));
      Map<String, Double> between = counts(connection);
      String[] general =
          Stream.concat(c.headers().stream(), Stream.of(GENERAL)).toArray(String[]::new);
      Response second = call(connection, c.body(), general);
      Map<String, Double> after = counts(connection);

      assertThat(first.status()).as(first.headers.toString()).isEqualTo(c.status());
      assertThat(lasting(first)).isEqualTo(lasting(second));
      Map<String, Double> counted = growth(before, between);
      assertThat(counted.remove(DIRECT)).isEqualTo(c.direct() ? 1.0 : null);
      assertThat(counted).isEqualTo(growth(between, after));
      assertThat(between.get("vecraft_gateway_in_flight_requests")).isZero();
      assertThat(call(connection, search(QUERY)).status()).isEqualTo(OK);
    }
  }

  /** The answer without the values that depend on the time. */
  private static String lasting(Response response) throws IOException {
    var headers = new TreeMap<>(response.headers);
    List.of("date", "x-session-token").forEach(name -> headers.replace(name, ""));
    String body = response.status().equals(OK) ? message(response).toString() : "";
    return headers
        + body.replaceAll(
            " *(took_us|as_of|staleness_ms|session_token|index_version_used):.*\n", "")
        + response.trailers;
  }

  @Test
  void metadataArrivesAsTheStructOfItsJson() throws Exception {
    Struct.Builder expected = Struct.newBuilder();
    JsonFormat.parser().merge(METADATA, expected);
    try (RawHttp2 connection = connect()) {
      SearchResponse response = message(call(connection, search(QUERY)));
      assertThat(response.getResults(0).getMetadata()).isEqualTo(expected.build());
      assertThat(response.getResults(1).hasMetadata()).isTrue();
    }
  }

  /** The bytes are several times the windows of flow control, which the server must renew. */
  @Test
  void streamsThatAreInterleavedInPiecesOrCancelledDoNotDisturbEachOther() throws Exception {
    var random = new Random(Long.getLong("vecraft.seed", 1));
    List<byte[]> bodies = List.of(search(QUERY), search(FILTERED), padded(40_000), padded(70_000));
    try (RawHttp2 connection = connect()) {
      for (int round = 0; round < 40; round++) {
        var unsent = new HashMap<Integer, ByteBuffer>();
        var ids = new HashMap<Integer, String>();
        for (int i = 0; i < 4; i++) {
          String id = round + "-" + i;
          int stream = connection.open(headers("x-request-id=" + id));
          ids.put(stream, id);
          unsent.put(stream, ByteBuffer.wrap(bodies.get(random.nextInt(bodies.size()))));
        }
        while (!unsent.isEmpty()) {
          int stream = new ArrayList<>(unsent.keySet()).get(random.nextInt(unsent.size()));
          if (random.nextInt(30) == 0) {
            connection.cancel(stream);
            unsent.remove(stream);
            ids.remove(stream);
          } else if (sendPiece(connection, stream, unsent.get(stream), random)) {
            unsent.remove(stream);
          }
          if (random.nextInt(4) == 0) {
            connection.flush();
            Thread.sleep(random.nextInt(10) == 0 ? 15 : 0);
          }
        }
        for (int stream : ids.keySet()) {
          Response response = connection.await(stream);
          assertThat(response.status()).isEqualTo(OK);
          assertThat(response.headers).containsEntry("x-request-id", ids.get(stream));
          assertThat(message(response).getResults(0).getId()).isEqualTo("ä");
        }
      }
    }
  }

  /** Returns whether the piece has ended the stream. The end may be a frame without bytes. */
  private static boolean sendPiece(
      RawHttp2 connection, int stream, ByteBuffer rest, Random random) {
    byte[] piece = new byte[Math.min(rest.remaining(), 1 + random.nextInt(2 * rest.capacity()))];
    rest.get(piece);
    boolean last = piece.length == 0 || !rest.hasRemaining() && random.nextBoolean();
    connection.data(stream, piece, last);
    return last;
  }

  @Test
  void aRequestThatNeverEndsReachesTheGeneralPath() throws Exception {
    try (RawHttp2 connection = connect()) {
      int stream = connection.open(headers("expect=more"));
      connection.data(stream, search(QUERY), false);
      assertThat(connection.await(stream).status()).isEqualTo("400");
    }
  }

  @Test
  void theBrowserGuardHoldsAndASearchThatIsPassedOnCountsOnce() throws Exception {
    Limits limits = Limits.defaults().with(Limit.REQUESTS_PER_SECOND, 1);
    try (Standalone open = Standalone.start(config("open").limits(limits).build());
        var connection = new RawHttp2(open.port())) {
      byte[] query = search("vector: [1, 0]");
      assertThat(call(connection, query, NO_KEY, "grpc-timeout=soon").status()).isEqualTo(INVALID);
      for (String foreign : List.of("origin=https://site.example", ":authority=site.example")) {
        assertThat(call(connection, query, NO_KEY, foreign).status()).isEqualTo("7");
      }
      String status = call(connection, search("vector: [1, 0] exact: true"), NO_KEY).status();
      assertThat(status).isEqualTo(OK);
      for (int i = 0; status.equals(OK) && i < 1_000; i++) {
        status = call(connection, query, NO_KEY).status();
      }
      assertThat(status).isEqualTo("8");
    }
  }

  @Test
  void searchesOfQdrantTakeTheDirectPath() throws Exception {
    var request = Points.SearchPoints.newBuilder().setCollectionName("docs").setLimit(1);
    byte[] body = framed(request.addVector(1).addVector(1).build().toByteArray());
    try (var connection = new RawHttp2(server.qdrantPorts().getFirst())) {
      Map<String, Double> before = counts(connection);
      for (int i = 0; i < 3; i++) {
        assertThat(call(connection, body, ":path=/qdrant.Points/Search").status()).isEqualTo(OK);
      }
      assertThat(growth(before, counts(connection))).containsEntry(DIRECT, 2.0);
    }
  }

  @Test
  void aConnectionWithTlsTakesTheDirectPathAndIsNotIdleMeanwhile() throws Exception {
    TlsKeyPair pair = TlsKeyPair.ofSelfSigned("localhost");
    Duration idle = Duration.ofSeconds(1);
    var config =
        config("tls")
            .tls(Optional.of(DirectPathTest.files(pair, directory)))
            .limits(Limits.defaults().with(Limit.IDLE_CONNECTION_MS, idle.toMillis()));
    try (Standalone secure = Standalone.start(config.build())) {
      // A stalled machine may leave the connection idle; then it is closed rightly.
      for (boolean done = false; !done; ) {
        long sent = System.nanoTime();
        long answeredSent = sent;
        try (var connection = new RawHttp2(tls(pair, secure.port()))) {
          String[] put = {":method=PUT", ":path=/v1/collections/docs", "content-type=", NO_KEY};
          call(connection, "{\"dimension\":2}".getBytes(UTF_8), put);
          call(connection, search(QUERY), NO_KEY);
          for (long end = System.nanoTime() + 2 * idle.toNanos(); sent < end; answeredSent = sent) {
            sent = System.nanoTime();
            assertThat(call(connection, search(QUERY), NO_KEY).status()).isEqualTo(OK);
          }
          String[] get = {":method=GET", ":path=/metrics", "content-type=", NO_KEY};
          assertThat(call(connection, new byte[0], get).body.toString(UTF_8))
              .containsPattern(DIRECT + " [1-9]");
          done = true;
        } catch (IOException e) {
          assertThat(Duration.ofNanos(System.nanoTime() - answeredSent)).isGreaterThan(idle);
        }
      }
    }
  }

  private static SSLSocket tls(TlsKeyPair pair, int port) throws Exception {
    var sockets = DirectPathTest.trusting(pair).getSocketFactory();
    var socket = (SSLSocket) sockets.createSocket("localhost", port);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    socket.setSSLParameters(parameters);
    return socket;
  }
}
