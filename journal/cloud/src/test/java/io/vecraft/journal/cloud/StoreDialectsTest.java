package io.vecraft.journal.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.journal.archive.store.StoreException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Answers in which stores differ. A local server gives them in order, and then repeats the last.
 */
class StoreDialectsTest {
  private record Answer(int status, String body) {}

  private static final Answer OK = new Answer(200, "");
  private static final Answer NOT_FOUND = new Answer(404, "");
  private static final Answer DENIED = error(403, "AccessDenied");
  private static final Answer CONFLICT = error(409, "ConditionalRequestConflict");

  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
  private final List<String> methods = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private S3Store store;

  @BeforeEach
  void start(@TempDir Path credentials) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    Files.writeString(credentials.resolve("accessKeyId"), "key");
    Files.writeString(credentials.resolve("secretAccessKey"), "secret");
    String url = "s3://b/p?region=local&endpoint=http://127.0.0.1:" + server.getAddress().getPort();
    store = S3Store.open(BucketLocation.parse(url), Optional.of(credentials));
  }

  @AfterEach
  void stop() {
    store.close();
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    methods.add(exchange.getRequestMethod());
    Answer answer = answers.size() > 1 ? answers.remove() : answers.element();
    byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private static Answer error(int status, String code) {
    return new Answer(status, "<Error><Code>" + code + "</Code><Message>no</Message></Error>");
  }

  private static Answer listing(String key) {
    return new Answer(
        200, "<ListBucketResult><Contents><Key>" + key + "</Key></Contents></ListBucketResult>");
  }

  private void willAnswer(Answer... all) {
    answers.clear();
    answers.addAll(List.of(all));
  }

  private static void requireFailure(Runnable call, Kind kind, String text) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind))
        .hasMessageContaining(text);
  }

  @Test
  void deletingAMissingObjectIsNoErrorButAMissingBucketIs() {
    willAnswer(error(404, "NoSuchKey"), error(404, "NoSuchBucket"));
    store.delete("x");
    requireFailure(() -> store.delete("x"), Kind.REFUSED, "create the bucket");
  }

  @Test
  void aWriteThatConflictedIsRepeated() {
    willAnswer(NOT_FOUND, CONFLICT, OK);
    assertThat(store.putIfAbsent("x", new byte[1])).isTrue();
    assertThat(methods).containsExactly("HEAD", "PUT", "PUT");
  }

  @Test
  void aConflictThatLastsDoesNotMeanThatTheObjectExists() {
    willAnswer(NOT_FOUND, CONFLICT);
    requireFailure(() -> store.putIfAbsent("x", new byte[1]), Kind.UNAVAILABLE, "409");
  }

  @Test
  void aStoreThatIgnoresTheConditionKeepsItsObject() {
    willAnswer(NOT_FOUND, OK);
    assertThat(store.putIfAbsent("x", new byte[1])).isTrue();
    assertThat(store.putIfAbsent("x", new byte[2])).isFalse();
    assertThat(methods).containsExactly("HEAD", "PUT", "HEAD");
  }

  @Test
  void aWriterThatWasFasterWins() {
    willAnswer(NOT_FOUND, error(412, "PreconditionFailed"));
    assertThat(store.putIfAbsent("x", new byte[1])).isFalse();
  }

  @Test
  void aRefusedObjectIsMissingOnlyIfTheListingLacksIt() {
    willAnswer(DENIED, listing("p/x2"));
    requireFailure(() -> store.get("x"), Kind.MISSING, "it is missing");
    willAnswer(DENIED, listing("p/x"));
    requireFailure(() -> store.get("x"), Kind.REFUSED, "check the credentials");
    willAnswer(DENIED);
    requireFailure(() -> store.get("x"), Kind.REFUSED, "check the credentials");
  }

  @Test
  void anObjectInColdStorageNamesTheLifecycleRule() {
    willAnswer(error(403, "InvalidObjectState"), listing("p/x"));
    requireFailure(() -> store.get("x"), Kind.REFUSED, "Glacier");
  }

  @Test
  void aWrongRegionNamesTheParameter() {
    willAnswer(error(400, "AuthorizationHeaderMalformed"));
    requireFailure(() -> store.get("x"), Kind.UNAVAILABLE, "?region=REGION");
  }
}
