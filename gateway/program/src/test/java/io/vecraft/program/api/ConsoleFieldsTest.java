package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.inference.model.AllowedModels;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the API adds for the console, and to whom it shows that. */
class ConsoleFieldsTest {
  @TempDir static Path directory;
  private static Standalone server;
  private static RawHttp http;
  private static String admin;

  @BeforeAll
  static void start() throws IOException {
    var listed = new AllowedModels(directory);
    listed.add(ModelSource.parse("acme/listed=" + directory));
    var models =
        new LocalModels(List.of(ModelSource.parse("acme/named")), Optional.of(listed), 1, Map.of());
    Path data = directory.resolve("data");
    server =
        Standalone.start(
            StandaloneConfig.builder(data).port(0).requireKeys(true).models(models).build());
    http = new RawHttp(server.port());
    admin = Files.readString(data.resolve("admin.key")).strip();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static RawHttp.Response send(String key, String call, String body) {
    String[] parts = call.split(" ");
    return http.send(
        parts[0],
        parts[1],
        body.replace('\'', '"'),
        "Authorization: Bearer " + key,
        "X-Consistency-Level: strong");
  }

  private static JsonNode done(String key, String call, String body) {
    var answer = send(key, call, body);
    assertThat(answer.status()).as(answer.text()).isLessThan(300);
    return json(answer);
  }

  private static String key(String name, String grant) {
    String body = "{'name':'%s','grants':['%s']}".formatted(name, grant);
    return done(admin, "POST /v1/keys", body).path("key").asText();
  }

  private static List<String> texts(JsonNode values) {
    return values.valueStream().map(JsonNode::asText).toList();
  }

  @Test
  void aCallerLearnsItsOwnNameAndThoseThatItCouldLookUp() {
    done(admin, "PUT /v1/collections/named", "{}");
    String login = "'password':'a long sentence of my own'";
    done(admin, "PUT /v1/identities/ana", "{'kind':'user','grants':['write']," + login + "}");
    String ana =
        done(admin, "POST /v1/sessions", "{'name':'ana'," + login + "}").path("token").asText();
    String job = key("night job", "write:named");
    for (String writer : List.of(ana, job)) {
      done(writer, "POST /v1/collections/named/vectors", "{'vectors':[{'id':'a','text':'x'}]}");
    }
    done(admin, "PUT /v1/roles/staff", "{'permissions':['records.history','access.read']}");
    Map<String, List<String>> known =
        Map.of(
            admin,
            List.of("ana", "night job"),
            key("a", "auditor"),
            List.of("ana", "night job"),
            key("s", "staff"),
            List.of("ana"),
            ana,
            List.of("ana"),
            job,
            List.of("night job"),
            key("r", "read"),
            List.of());
    known.forEach((caller, names) -> {
      JsonNode history = done(caller, "GET /v1/collections/named/vectors/a/history", "");
      assertThat(texts(history.path("principal_names"))).containsExactlyInAnyOrderElementsOf(names);
    });
    assertThat(done(job, "GET /v1/whoami", "").path("principal_name").asText())
        .isEqualTo("night job");
    JsonNode changes = done(admin, "GET /v1/audit?kind=change", "");
    assertThat(texts(changes.path("principal_names"))).contains("night job");
  }

  @Test
  void onlyACallerThatCanCreateACollectionLearnsTheModels() {
    String list = "GET /v1/collections?summary=true&models=true";
    assertThat(texts(done(key("own", "admin:own-*"), list, "").path("models")))
        .containsExactly("acme/named", "acme/listed");
    assertThat(done(key("w", "write"), list, "").path("models")).isEmpty();
  }

  private static long usedBytes(String collection) {
    return done(admin, "GET /v1/collections?summary=true", "")
        .path("summaries")
        .valueStream()
        .filter(summary -> summary.path("name").asText().equals(collection))
        .mapToLong(summary -> summary.at("/shard_totals/used_bytes").asLong(-1))
        .sum();
  }

  @Test
  void theUsedBytesFollowTheRecords() {
    done(
        admin, "PUT /v1/collections/sized", "{'dimension':2,'shards':2,'text_fields':{'text':{}}}");
    done(admin, "POST /v1/collections/sized/vectors/count", "{}");
    assertThat(usedBytes("sized")).isZero();
    String record = "{'id':'%d','vector':[1,2],'metadata':{'note':'" + "x".repeat(1_000) + "'}}";
    String records =
        IntStream.range(0, 100).mapToObj(record::formatted).collect(Collectors.joining(","));
    done(
        admin,
        "POST /v1/collections/sized/vectors",
        "{'ack':'applied','vectors':[" + records + "]}");
    assertThat(usedBytes("sized")).isBetween(100_000L, 400_000L);
  }

  @Test
  void aCountListsTheDeletesOfItsTenant() {
    done(admin, "PUT /v1/collections/saas", "{'tenancy':true,'shards':2}");
    String vectors = "POST /v1/collections/saas/vectors";
    String asked = "{'delete_times':true}";
    var deleted = new ArrayList<String>();
    List<String> tenants = List.of(key("a", "write:saas/a"), key("b", "write:saas/b"));
    for (String tenant : List.of(tenants.getFirst(), tenants.getLast())) {
      done(tenant, vectors, "{'vectors':[{'id':'1','text':'x'},{'id':'2','text':'y'}]}");
      assertThat(done(tenant, vectors + "/count", asked).path("delete_times")).isEmpty();
      deleted.add(done(tenant, vectors + "/delete", "{'ids':['1','2']}").path("hlc").asText());
      done(tenant, vectors + "/delete", "{'ids':['absent']}");
    }
    for (int i = 0; i < tenants.size(); i++) {
      assertThat(texts(done(tenants.get(i), vectors + "/count", asked).path("delete_times")))
          .containsExactly(deleted.get(i));
    }
    String role = "{'permissions':['records.read'],'read_filter':{'open':true}}";
    done(admin, "PUT /v1/roles/narrow", role);
    var refused = send(key("n", "narrow:saas/a"), vectors + "/count", asked);
    assertThat(json(refused).at("/error/field").asText()).isEqualTo("delete_times");
  }

  private static List<JsonNode> events(String query) {
    var events = new ArrayList<JsonNode>();
    String cursor = "";
    do {
      JsonNode page = done(admin, "GET /v1/audit?collection=audited&" + query + cursor, "");
      page.path("events").forEach(events::add);
      cursor = page.path("cursor").isNull() ? "" : "&cursor=" + page.path("cursor").asText();
    } while (!cursor.isEmpty());
    return events;
  }

  @Test
  void theNewestEventsComeFirstAcrossPagesAndLargeRecords() {
    done(admin, "PUT /v1/collections/audited", "{'audit':'results'}");
    String record = "{'id':'%0500d','text':'x'}";
    String records =
        IntStream.range(0, 500).mapToObj(record::formatted).collect(Collectors.joining(","));
    done(admin, "POST /v1/collections/audited/vectors", "{'vectors':[" + records + "]}");
    for (int i = 0; i < 30; i++) {
      // Together the large ones exceed one read of the journal.
      done(admin, "POST /v1/collections/audited/query", "{'k':%d}".formatted(i % 5 == 0 ? 500 : 1));
      if (i % 4 == 0) {
        done(admin, "GET /v1/audit?kind=gap", "");
      }
    }
    List<JsonNode> oldestFirst = events("kind=read");
    assertThat(oldestFirst).hasSize(30);
    assertThat(events("kind=read&order=newest&limit=7")).isEqualTo(oldestFirst.reversed());
    String range =
        "kind=read&from=%s&to=%s"
            .formatted(
                oldestFirst.get(6).path("time").asText(), oldestFirst.get(9).path("time").asText());
    assertThat(events(range + "&order=newest")).isNotEmpty().isEqualTo(events(range).reversed());
    assertThat(events("order=newest&to=2020-01-01T00:00:00Z")).isEmpty();
    for (String wrong : List.of("order=desc", "order=newest&cursor=1-0-0", "cursor=1-0")) {
      assertThat(send(admin, "GET /v1/audit?" + wrong, "").status()).as(wrong).isEqualTo(400);
    }
  }
}
