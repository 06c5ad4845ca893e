package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.client.grpc.GrpcClients;
import io.vecraft.client.AccessChange;
import io.vecraft.client.AccessOperations;
import io.vecraft.client.IdentitySpec;
import io.vecraft.client.KeyInfo;
import io.vecraft.client.KeySpec;
import io.vecraft.client.TokenSpec;
import io.vecraft.client.VecraftClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.api.ApplyAccessRequest;
import io.vecraft.proto.api.ExportAccessRequest;
import io.vecraft.proto.api.IdentityServiceGrpc.IdentityServiceBlockingStub;
import io.vecraft.proto.api.ListTokensRequest;
import io.vecraft.proto.api.LoginRequest;
import io.vecraft.proto.api.PutIdentityRequest;
import io.vecraft.proto.api.TextList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Users, groups, sessions, tokens and keys at one server, through REST, gRPC and Java. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CredentialsTest {
  private static final String PASSWORD = "correct horse battery";
  private static final String SEARCH = "/v1/collections/docs/search";
  private static final String VECTORS = "/v1/collections/docs/vectors";
  private static final String NEAR = "{'vector':[1,2]}";
  private static final String ONE = "{'vectors':[{'id':'a','vector':[1,2]}]}";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir static Path directory;
  private static Standalone server;
  private static String admin;

  @BeforeAll
  static void create() throws IOException {
    start();
    admin = Files.readString(directory.resolve("data/admin.key")).strip();
    done(admin, "PUT /v1/collections/docs", "{'dimension':2}");
  }

  private static void start() {
    server =
        Standalone.start(
            StandaloneConfig.builder(directory.resolve("data")).port(0).requireKeys(true).build());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String endpoint() {
    return "http://127.0.0.1:" + server.port();
  }

  private static RawHttp.Response send(String key, String route, String body, String... headers) {
    String[] all =
        Stream.concat(Stream.of("X-Api-Key: " + key), Stream.of(headers)).toArray(String[]::new);
    return new RawHttp(server.port())
        .send(route.split(" ")[0], route.split(" ")[1], body.replace('\'', '"'), all);
  }

  private static JsonNode done(String key, String route, String body, String... headers) {
    RawHttp.Response response = send(key, route, body, headers);
    assertThat(response.status()).as("%s: %s", route, response.text()).isLessThan(300);
    return json(response);
  }

  private static void fails(RawHttp.Response response, String code, String text) {
    assertThat(json(response).at("/error/code").asText()).as(response.text()).isEqualTo(code);
    assertThat(response.text()).contains(text).doesNotContain("horse");
  }

  private static String user(String name, String grants) {
    done(
        admin,
        "PUT /v1/identities/" + name,
        "{'kind':'user','password':'%s','grants':[%s]}".formatted(PASSWORD, grants));
    return json(login(name, PASSWORD)).path("token").asText();
  }

  private static RawHttp.Response login(String name, String password) {
    return send(
        "none", "POST /v1/sessions", "{'name':'%s','password':'%s'}".formatted(name, password));
  }

  private static int level() {
    return done(admin, "GET /v1/journal", "").findValues("feature_level").stream()
        .mapToInt(JsonNode::asInt)
        .max()
        .orElseThrow();
  }

  @Test
  @Order(1)
  void plainKeysAndTokensLeaveTheFeatureLevel() {
    int before = level();
    JsonNode key = done(admin, "POST /v1/keys", "{'name':'k','grants':['read','write:docs']}");
    done(key.path("key").asText(), "POST /v1/tokens", "");
    String revoke = "DELETE /v1/keys/" + key.path("id").asText();
    assertThat(done(admin, revoke, "", "X-Request-Id: r").path("hlc"))
        .isEqualTo(done(admin, revoke, "", "X-Request-Id: r").path("hlc"));
    fails(send(admin, revoke, ""), "not_found", "no key");
    done(admin, "PUT /v1/access?dry_run=true", "{'groups':[{'name':'g'}]}");
    assertThat(level()).isEqualTo(before).isLessThan(4);
    done(admin, "POST /v1/keys", "{'name':'k','grants':['search:docs']}");
    assertThat(level()).isEqualTo(4);
    done(admin, "POST /v1/keys", "{'name':'k','grants':['read']}", "X-Request-Id: plain");
    assertThat(done(admin, "GET /v1/operations/plain", "").findValuesAsText("kind"))
        .containsExactly("put_key");
  }

  @Test
  void aSessionFollowsItsGroupsAndAnOwnerChangesOnlyMembers() {
    String ana = user("ana", "");
    String lead = user("lead", "");
    done(
        admin,
        "PUT /v1/identities/team",
        "{'kind':'group','grants':['read:docs'],'owners':['lead']}");
    fails(send(ana, "POST " + SEARCH, NEAR), "permission_denied", "records.read");
    fails(send(ana, "PUT /v1/groups/team/members/ana", ""), "permission_denied", "access.manage");
    assertThat(done(lead, "PUT /v1/groups/team/members/ana", "").path("members").toString())
        .isEqualTo("[\"ana\"]");
    done(ana, "POST " + SEARCH, NEAR);
    fails(send(lead, "PUT /v1/identities/team", "{'grants':['admin']}"), "permission_denied", "");
    done(lead, "DELETE /v1/groups/team/members/ana", "");
    fails(send(ana, "POST " + SEARCH, NEAR), "permission_denied", "records.read");
  }

  @Test
  void aPasswordAppearsNowhereAndChangingItEndsSessions() {
    String bo = user("bo", "'read'");
    fails(login("bo", "wrong horse battery"), "unauthenticated", "the name or the password");
    fails(login("nobody", PASSWORD), "unauthenticated", "the name or the password");
    fails(
        send("none", "POST /v1/sessions", "{'name':'bo','password':horse}"), "malformed_json", "");
    fails(send(admin, "PUT /v1/identities/bo", "{'password':'horse'}"), "invalid_argument", "12");
    for (String route : List.of("/v1/journal/1/records", "/v1/identities", "/v1/access")) {
      assertThat(done(admin, "GET " + route, "").toString()).doesNotContain("horse", "argon2");
    }
    String change = "PUT /v1/identities/bo/password";
    fails(send(bo, change, "{'password':'another long one'}"), "invalid_argument", "current");
    String body = "{'password':'another long one','current_password':'%s'}";
    fails(send(bo, change, body.formatted("wrong")), "permission_denied", "is wrong");
    String token = done(bo, "POST /v1/tokens", "").path("token").asText();
    fails(send(token, change, body.formatted(PASSWORD)), "permission_denied", "access.manage");
    done(bo, change, body.formatted(PASSWORD));
    fails(send(bo, "POST " + SEARCH, NEAR), "unauthenticated", "log in again");
    assertThat(login("bo", "another long one").status()).isEqualTo(201);
  }

  @Test
  void loginsAndTokensAreSmall() {
    String large = "x".repeat(20_000);
    fails(login("nobody", large), "body_too_large", "a login is over the limit of 16384");
    var request = LoginRequest.newBuilder().setName("nobody").setPassword(large).build();
    assertThatThrownBy(() -> grpc("none").login(request))
        .hasMessageContaining("a login is over the limit of 16384");
    String grants =
        IntStream.range(0, 100)
            .mapToObj(i -> "'read:%s%d'".formatted("c".repeat(50), i))
            .collect(Collectors.joining(","));
    fails(
        send(admin, "POST /v1/tokens", "{'grants':[" + grants + "]}"), "invalid_argument", "4096");
  }

  @Test
  void aTokenHasNoMoreThanItsMakerAndSharesItsRetries() {
    String cy = user("cy", "'write:docs'");
    fails(send(cy, "POST /v1/tokens", "{'grants':['read']}"), "permission_denied", "cannot give");
    fails(send(cy, "POST /v1/tokens", "{'ttl_s':43200}"), "invalid_argument", "outlive");
    JsonNode made = done(cy, "POST /v1/tokens", "{'grants':['search:docs'],'ttl_s':60}");
    String token = made.path("token").asText();
    done(token, "POST " + SEARCH, NEAR);
    fails(send(token, "POST " + VECTORS, ONE), "permission_denied", "records.write");
    fails(send(token, "POST /v1/tokens", ""), "permission_denied", "cannot make tokens");
    fails(send(token, "DELETE /v1/tokens/" + cy.substring(3, 19), ""), "permission_denied", "");
    assertThat(done(cy, "GET /v1/tokens", "").path("tokens")).hasSize(2);
    String again = json(login("cy", PASSWORD)).path("token").asText();
    assertThat(done(cy, "POST " + VECTORS, ONE, "X-Request-Id: w").path("hlc"))
        .isEqualTo(done(again, "POST " + VECTORS, ONE, "X-Request-Id: w").path("hlc"));
    done(cy, "DELETE /v1/tokens/" + made.path("id").asText(), "");
    fails(send(token, "POST " + SEARCH, NEAR), "unauthenticated", "not valid");
  }

  @Test
  void aKeyIsRotatedUnderLoadAndARetryFindsItsFirstOutcome() throws Exception {
    JsonNode key = done(admin, "POST /v1/keys", "{'name':'k','grants':['write:docs']}");
    String first = key.path("key").asText();
    JsonNode written = done(first, "POST " + VECTORS, ONE, "X-Request-Id: once");
    var secret = new AtomicReference<>(first);
    var stopped = new AtomicBoolean();
    var searches = new AtomicInteger();
    Set<Integer> statuses = ConcurrentHashMap.newKeySet();
    Thread load =
        Thread.ofVirtual()
            .start(() -> {
              while (!stopped.get()) {
                statuses.add(send(secret.get(), "POST " + SEARCH, NEAR).status());
                searches.incrementAndGet();
              }
            });
    String rotate = "POST /v1/keys/" + key.path("id").asText() + "/rotate";
    for (int i = 0; i < 3; i++) {
      secret.set(done(admin, rotate, "").path("key").asText());
      int seen = searches.get();
      await().atMost(PATIENCE).until(() -> searches.get() > seen + 1);
    }
    stopped.set(true);
    load.join();
    assertThat(statuses).containsExactly(200);
    assertThat(done(secret.get(), "POST " + VECTORS, ONE, "X-Request-Id: once").path("hlc"))
        .isEqualTo(written.path("hlc"));
    done(admin, rotate, "{'overlap_s':0}", "X-Request-Id: lost");
    fails(send(secret.get(), "POST " + SEARCH, NEAR), "unauthenticated", "rotated");
    fails(send(admin, rotate, "{'overlap_s':0}", "X-Request-Id: lost"), "request_id_reused", "");
  }

  @Test
  void aTailAndAScrollEndWithTheirGrant() throws Exception {
    String di = user("di", "'read:docs'");
    done(
        admin,
        "POST " + VECTORS,
        "{'ack':'applied','vectors':[{'id':'x','vector':[1,2]},{'id':'y','vector':[1,2]}]}");
    String cursor =
        done(di, "POST " + VECTORS + "/scroll", "{'limit':1}").findValue("cursor").asText();
    var tail =
        new FutureTask<>(() -> send(di, "GET /v1/journal/tail?collection=docs&from=0", "").text());
    Thread.ofVirtual().start(tail);
    await()
        .atMost(PATIENCE)
        .until(() ->
            send(admin, "GET /metrics", "").text().contains("vecraft_gateway_subscriptions 1.0"));
    done(admin, "PUT /v1/identities/di", "{'grants':[]}");
    done(admin, "POST " + VECTORS, "{'vectors':[{'id':'late','vector':[1,2]}]}");
    assertThat(tail.get(60, TimeUnit.SECONDS))
        .contains("permission_denied")
        .doesNotContain("\"late\"");
    fails(
        send(di, "POST " + VECTORS + "/scroll", "{'cursor':'" + cursor + "'}"),
        "permission_denied",
        "records.read");
  }

  @Test
  void aLateRetryDoesNotUndoALaterChange() {
    String put = "PUT /v1/identities/late";
    JsonNode first = done(admin, put, "{'kind':'group','grants':['admin']}", "X-Request-Id: late");
    done(admin, put, "{'grants':[]}");
    JsonNode retry = done(admin, put, "{'kind':'group','grants':['admin']}", "X-Request-Id: late");
    assertThat(retry.path("hlc")).isEqualTo(first.path("hlc"));
    assertThat(done(admin, "GET /v1/identities/late", "").path("grants")).isEmpty();
  }

  @Test
  void aDocumentReplacesWhatItsOwnerHasAndNothingElse() {
    String owner = "X-Collection-Owner: policy/a";
    String document =
        "{'roles':[{'name':'peek','permissions':['records.read'],'read_filter':{'by':'$user'}}],"
            + "'identities':[{'name':'eve'},{'name':'k8s:shop/api','grants':['read']}],"
            + "'groups':[{'name':'peers','grants':['peek:docs'],'members':['eve','sso:x']}]}";
    assertThat(done(admin, "PUT /v1/access?dry_run=true", document, owner).path("changes"))
        .hasSize(4);
    fails(send(admin, "GET /v1/roles/peek", ""), "not_found", "no role peek");
    done(admin, "PUT /v1/access", document, owner);
    String exported = done(admin, "GET /v1/access", "", owner).toString();
    assertThat(done(admin, "PUT /v1/access", exported, owner).path("changes")).isEmpty();
    assertThat(done(admin, "GET /v1/identities/k8s:shop%2Fapi", "").path("managed_by").asText())
        .isEqualTo("policy/a");
    fails(send(admin, "DELETE /v1/identities/eve", ""), "access_owned", "policy/a");
    fails(send(admin, "PUT /v1/groups/peers/members/sso:y", ""), "access_owned", "policy/a");
    fails(send(admin, "PUT /v1/access", document, "X-Collection-Owner: b"), "access_owned", "");
    fails(
        send(admin, "PUT /v1/access", document.replace("'sso:x'", "'typo'"), owner),
        "invalid_argument",
        "groups[0].members[1]");
    done(admin, "PUT /v1/identities/eve/password", "{'password':'" + PASSWORD + "'}");
    done(admin, "POST /v1/keys", "{'name':'k','grants':['read'],'owner':'eve'}");
    assertThat(done(admin, "PUT /v1/access", "{}", owner).path("changes").findValuesAsText("kind"))
        .containsExactlyInAnyOrder("role", "user", "subject", "group", "key");
  }

  @Test
  void grpcLogsInWithoutACredential() {
    IdentityServiceBlockingStub manager = grpc(admin);
    manager.putIdentity(
        PutIdentityRequest.newBuilder()
            .setName("fay")
            .setKind("user")
            .setPassword(PASSWORD)
            .setGrants(TextList.newBuilder().addValues("read"))
            .build());
    var login = LoginRequest.newBuilder().setName("fay").setPassword(PASSWORD);
    IdentityServiceBlockingStub stranger =
        GrpcClients.newClient(endpoint(), IdentityServiceBlockingStub.class);
    String session = stranger.login(login.build()).getText();
    assertThat(
            grpc(session)
                .listTokens(ListTokensRequest.getDefaultInstance())
                .getTokens(0)
                .getOwner())
        .isEqualTo("fay");
    assertThatThrownBy(() -> stranger.login(login.setPassword("no").build()))
        .hasMessageContaining("UNAUTHENTICATED");
    var same =
        ApplyAccessRequest.newBuilder()
            .setDocument(manager.exportAccess(ExportAccessRequest.getDefaultInstance()));
    assertThat(manager.applyAccess(same.build()).getChangesList()).isEmpty();
  }

  private static IdentityServiceBlockingStub grpc(String key) {
    return GrpcClients.builder(endpoint())
        .addHeader("x-api-key", key)
        .responseTimeout(PATIENCE)
        .build(IdentityServiceBlockingStub.class);
  }

  @Test
  void theJavaClientManagesAccess() {
    try (var client = VecraftClient.builder().endpoint(endpoint()).apiKey(admin).build()) {
      AccessOperations access = client.access();
      access.putRole("loader", List.of("records.write"));
      access.putIdentity("gil", IdentitySpec.user().password(PASSWORD).grants("loader:docs"));
      access.putIdentity("loaders", IdentitySpec.group());
      assertThat(access.addMember("loaders", "sso:a/b c").members()).containsExactly("sso:a/b c");
      Instant end = Instant.parse("2099-01-01T00:00:00Z");
      KeyInfo key = access.createKey(KeySpec.named("k").grants("write").owner("gil").expires(end));
      assertThat(key.expires()).contains(end);
      assertThat(access.changeKey(key.id(), KeySpec.changes().neverExpires()).expires()).isEmpty();
      String secret = access.rotateKey(key.id(), Duration.ZERO).secret().orElseThrow();
      done(secret, "POST " + VECTORS, ONE);
      fails(send(secret, "POST " + SEARCH, NEAR), "permission_denied", "records.read");
      assertThat(access.keys()).anyMatch(k -> k.id().equals(key.id()) && k.lastUsed().isPresent());
      var session = access.login("gil", PASSWORD);
      assertThat(session.toString()).doesNotContain(session.secret().orElseThrow());
      access.revokeToken(access.createToken(TokenSpec.ofCaller().grants("read")).id());
      assertThat(access.preview(access.export())).extracting(AccessChange::name).isEmpty();
      access.deleteIdentity("gil");
      fails(send(secret, "POST " + VECTORS, ONE), "unauthenticated", "not valid");
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aRestartKeepsSessionsAndALostStoreOnlyThose() throws IOException {
    String session = user("ivy", "'read'");
    String key =
        done(admin, "POST /v1/keys", "{'name':'k','grants':['read'],'owner':'ivy'}")
            .path("key")
            .asText();
    JsonNode document = done(admin, "GET /v1/access", "");
    server.close();
    start();
    done(session, "GET /v1/collections", "");
    assertThat(done(admin, "GET /v1/access", "")).isEqualTo(document);
    done(admin, "PUT /v1/identities/after", "{'kind':'group'}");
    server.close();
    for (String name : List.of("meta.db", "meta.db-wal", "meta.db-shm")) {
      Files.deleteIfExists(directory.resolve("data").resolve(name));
    }
    start();
    fails(send(session, "GET /v1/collections", ""), "unauthenticated", "not valid");
    done(key, "GET /v1/collections", "");
    assertThat(login("ivy", PASSWORD).status()).isEqualTo(201);
    done(admin, "DELETE /v1/identities/after", "");
  }
}
