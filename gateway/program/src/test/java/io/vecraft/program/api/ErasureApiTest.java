package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.vecraft.proto.api.EraseRequest;
import io.vecraft.proto.api.ErasureServiceGrpc;
import io.vecraft.proto.api.GetErasureRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Erasures as clients see them. The test of everything searches the files. */
@Tag("ci_tier")
class ErasureApiTest {

  private static final String ERASURES = "/v1/erasures";
  private static final String ACME = "X-Tenant: acme";

  @TempDir private static Path directory;
  private static AuditedServer server;

  @BeforeAll
  static void start() {
    server = new AuditedServer(directory.resolve("data"), config -> config);
    // This takes the only pass of the day, so the files keep all that the tests erase.
    server.create("first", "");
    String id = post(ERASURES, "{'collection':'first','scope':'collection'}").path("id").asText();
    await()
        .until(() ->
            server
                .admin("GET", ERASURES + "/" + id, "")
                .at("/places/1/state")
                .asText()
                .equals("clean"));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static JsonNode post(String path, String body, String... headers) {
    return AuditedServer.ok(send(server.adminKey, path, body, headers));
  }

  private static RawHttp.Response send(String key, String path, String body, String... headers) {
    return server.send(
        key,
        "POST",
        path.startsWith("/") ? path : "/v1/collections/" + path,
        body.replace('\'', '"'),
        headers);
  }

  private static String code(RawHttp.Response response) {
    return json(response).at("/error/code").asText();
  }

  private static void create(String name, String definition) {
    server.admin("PUT", "/v1/collections/" + name, definition.replace('\'', '"'));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noReadOfAnyMomentShowsWhatIsErased(boolean tenancy) {
    String name = "hidden-" + tenancy;
    String[] tenant = tenancy ? new String[] {ACME} : new String[0];
    create(
        name,
        "{'dimension':2,'tenancy':%s,'schema':{'tag':'keyword'},'text_fields':{'text':{}},'vectors':{'s':{'kind':'sparse'}}}"
            .formatted(tenancy));
    String record =
        "{'id':'%s','vector':[1,%d],'vectors':{'s':{'indices':[1],'values':[1]}},'metadata':{'tag':'%s','text':'red %3$s'}}";
    String before =
        post(
                name + "/vectors",
                "{'ack':'applied','vectors':[%s,%s]}"
                    .formatted(
                        record.formatted("a", 1, "kept"), record.formatted("b", 2, "zanzibar")),
                tenant)
            .path("hlc")
            .asText();
    List<String> reads =
        List.of(
            "/search {'vector':[1,2]",
            "/search {'vector':[1,2],'exact':true,'filters':{'tag':'zanzibar'}",
            "/search {'text':'red'",
            "/search {'vector':{'indices':[1],'values':[1]},'using':'s'",
            "/query {'k':1,'facets':['tag']",
            "/vectors/get {'ids':['a','b']",
            "/vectors/scroll {'limit':10");
    Supplier<Stream<String>> answers =
        () ->
            Stream.of("}", ",'as_of':'" + before + "'}")
                .flatMap(end ->
                    reads.stream()
                        .map(read -> read.split(" "))
                        .map(read ->
                            read[1] + end + "=" + post(name + read[0], read[1] + end, tenant)))
                .map(answer -> answer.replace("'zanzibar'", "..."));
    assertThat(answers.get()).allMatch(answer -> answer.contains("zanzibar"));
    String cursor = post(name + "/vectors/scroll", "{'limit':1}", tenant).path("cursor").asText();
    String example = "{'query':{'recommend':{'positive':['b']}},'as_of':'" + before + "'}";
    post(name + "/query", example, tenant);
    assertThat(journal()).contains("zanzibar");

    JsonNode erasure =
        post(ERASURES, "{'collection':'%s','filters':{'tag':'zanzibar'}}".formatted(name), tenant);

    assertThat(erasure.path("records").asInt()).isEqualTo(1);
    assertThat(answers.get())
        .noneMatch(answer -> answer.contains("zanzibar"))
        .allMatch(answer -> answer.contains("kept") || answer.contains("'exact'"));
    assertThat(
            post(name + "/vectors/scroll", "{'cursor':'" + cursor + "'}", tenant)
                .required("vectors"))
        .isEmpty();
    assertThat(code(send(server.adminKey, name + "/query", example, tenant)))
        .isEqualTo("record_not_found");
    assertThat(
            post(name + "/vectors/count", "{'as_of':'" + before + "'}", tenant)
                .path("count")
                .asInt())
        .isEqualTo(1);
    assertThat(
            post(name + "/vectors/history", "{'id':'b','consistency_level':'strong'}", tenant)
                .toString())
        .doesNotContain("zanzibar");
    assertThat(journal()).contains("kept").doesNotContain("zanzibar");
  }

  private static String journal() {
    return server
        .admin("GET", "/v1/journal", "")
        .path("partitions")
        .valueStream()
        .map(one ->
            server.admin(
                "GET",
                "/v1/journal/%s/records?limit=1000&from=%s"
                    .formatted(one.get("id"), one.get("first_offset").asText()),
                ""))
        .toList()
        .toString();
  }

  @Test
  void aTenantGoesFromThePastAndItsNeighbourStays() {
    create("shop", "{'dimension':2,'tenancy':true}");
    String write = "{'ack':'applied','vectors':[{'id':'a','vector':[1,2]}]}";
    post("shop/vectors", write, ACME);
    String before = post("shop/vectors", write, ACME + "2").path("hlc").asText();
    String own = server.key("admin:shop/acme").path("key").asText();
    String neighbour = server.key("admin:shop/acme2").path("key").asText();
    String tenant = "{'collection':'shop','scope':'tenant','reason':'REQ-17'}";
    assertThat(
            Stream.of(
                send(server.key("write").path("key").asText(), ERASURES, tenant, ACME),
                send(neighbour, ERASURES, tenant, ACME),
                send(own, ERASURES, "{'collection':'shop','scope':'collection'}")))
        .map(ErasureApiTest::code)
        .containsOnly("permission_denied");
    assertThat(code(send(server.adminKey, ERASURES, tenant))).isEqualTo("tenant_required");

    JsonNode erasure = AuditedServer.ok(send(own, ERASURES, tenant));

    String id = erasure.path("id").asText();
    assertThat(erasure.findValuesAsText("code")).containsExactly("grants_remain");
    assertThat(
            server
                .admin("GET", "/v1/collections/shop/tenants?as_of=" + before, "")
                .findValuesAsText("name"))
        .containsExactly("acme2");
    assertThat(
            Stream.of(
                own,
                server.key("auditor").path("key").asText(),
                neighbour,
                server.key("write").path("key").asText()))
        .map(key -> server.send(key, "GET", ERASURES + "/" + id, "").status())
        .containsExactly(200, 200, 404, 404);
    await()
        .untilAsserted(() ->
            assertThat(server.events("kind=change"))
                .anySatisfy(event ->
                    assertThat(event.toString()).contains("erasure " + id, "REQ-17", "\"acme\"")));
  }

  @Test
  void aRetryErasesNothingNewAndAnotherFilterIsNoRetry() {
    server.create("retried", "");
    String first = "{'collection':'retried','filters':{'n':1}}";
    JsonNode id = post(ERASURES, first, "X-Request-Id: once").path("id");
    post("retried/vectors", "{'vectors':[{'id':'a','vector':[1,2],'metadata':{'n':1}}]}");

    assertThat(post(ERASURES, first, "X-Request-Id: once").path("id")).isEqualTo(id);
    for (String other : List.of("'filters':{'n':2}", "'ids':['b']")) {
      assertThat(
              code(
                  send(
                      server.adminKey,
                      ERASURES,
                      "{'collection':'retried'," + other + "}",
                      "X-Request-Id: once")))
          .isEqualTo("request_id_reused");
    }
    assertThat(
            Stream.of(
                "'filters':{}",
                "'filters':{'n':9}",
                "'ids':[]",
                "'ids':['a'],'scope':'collection'",
                "'reason':'x'"))
        .map(rest -> code(send(server.adminKey, ERASURES, "{'collection':'retried'," + rest + "}")))
        .containsExactly(
            "invalid_argument",
            "record_not_found",
            "invalid_argument",
            "invalid_argument",
            "invalid_argument");
    assertThat(
            post("retried/vectors/count", "{'consistency_level':'strong'}").path("count").asInt())
        .isEqualTo(3);
  }

  @Test
  void anEarlierCollectionOfTheNameIsNamedAndErasedByItsId() {
    server.create("twice", "");
    JsonNode first = server.admin("GET", "/v1/collections/twice", "").path("id");
    server.admin("DELETE", "/v1/collections/twice", "");
    server.create("twice", "");
    String whole = "{'collection':'twice','scope':'collection'";
    assertThat(post(ERASURES + "/preview", whole + "}").at("/warnings/0/message").asText())
        .endsWith("collection_id, " + first);

    assertThat(post(ERASURES, whole + ",'collection_id':" + first + "}").path("collection_id"))
        .isEqualTo(first);
    JsonNode second = post(ERASURES, whole + "}");

    assertThat(second.path("records").asInt()).isEqualTo(3);
    assertThat(second.has("warnings")).isFalse();
    await()
        .until(
            () -> server.send(server.adminKey, "GET", "/v1/collections/twice", "").status() == 404);
    JsonNode page = server.admin("GET", ERASURES + "?limit=1", "");
    assertThat(page.at("/erasures/0/id")).isEqualTo(second.path("id"));
    assertThat(
            server
                .admin("GET", ERASURES + "?cursor=" + page.path("cursor").asText(), "")
                .at("/erasures/0/collection_id"))
        .isEqualTo(first);
  }

  @Test
  void aCollectionThatHadTheNameBeforeASwapIsNamedUntilItIsErased() {
    server.create("docs", "");
    server.create("next", "");
    JsonNode former = server.admin("GET", "/v1/collections/docs", "").path("id");
    post("swap", "{'a':'docs','b':'next'}");
    server.admin("DELETE", "/v1/collections/next", "");

    JsonNode erasure = post(ERASURES, "{'collection':'docs','ids':['a']}");
    assertThat(erasure.findValuesAsText("code")).containsExactly("earlier_collections");
    String path = ERASURES + "/" + erasure.path("id").asText();
    assertThat(server.admin("GET", path, "").at("/outside/0").asText())
        .contains("erase next --collection-id " + former);
    post(ERASURES, "{'collection':'next','scope':'collection','collection_id':" + former + "}");
    assertThat(server.admin("GET", path, "").required("outside")).isEmpty();
  }

  @Test
  void aCollectionThatIsOnlyNamedLikeTheStateOfAFollowerIsNotWritten() {
    server.create("people", "");
    server.create("people-follow", "");
    post(ERASURES, "{'collection':'people','ids':['a']}");
    assertThat(
            post("people-follow/vectors/count", "{'consistency_level':'strong'}")
                .path("count")
                .asInt())
        .isEqualTo(3);
  }

  @Test
  void grpcErasesAndReports() {
    server.create("grpc", "");
    var key = new Metadata();
    key.put(Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER), server.adminKey);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.server.port()).usePlaintext().build();
    try {
      var erasures =
          ErasureServiceGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(key));
      EraseRequest request =
          EraseRequest.newBuilder()
              .setCollection("grpc")
              .setFilter("n > 1")
              .setReason("REQ-18")
              .build();
      assertThat(erasures.previewErasure(request).getIdsList()).containsExactly("b", "c");
      var one = GetErasureRequest.newBuilder().setId(erasures.erase(request).getId()).build();
      await()
          .until(() -> erasures.getErasure(one).getPlaces(1).getDetail().contains("the next pass"));
      assertThat(erasures.getErasure(one).getReason()).isEqualTo("REQ-18");
      assertThat(erasures.verifyErasure(one).getPlaces(1).getState()).isEqualTo("waiting");
    } finally {
      channel.shutdownNow();
    }
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInSameThread();
  }
}
