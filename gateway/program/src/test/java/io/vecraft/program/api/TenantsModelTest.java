package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three tenants with equal ids answer every request as three separate collections do, which have
 * had the same writes: also scores, conditions and the past, after a restart and after a restore.
 */
class TenantsModelTest {
  /** Their stored ids begin alike, and with two shards some of them share one. */
  private static final List<String> TENANTS = List.of("a", "a-b", "a0");

  private static final List<String> IDS =
      List.of("1", "2", "3", "4", "5", "6", "a", "a/1", "b/1", "/", "\u00e9", "x".repeat(512));
  private static final List<String> WORDS =
      List.of("red", "green", "shoe", "coat", "river", "stone", "cloud", "lamp");
  private static final String DEFINITION =
      """
      {"dimension": 4, "schema": {"tag": "keyword", "n": "integer"}, "text_fields": {"text": {}},
       "vectors": {"terms": {"kind": "sparse", "weighting": "idf"}, "image": {"dimension": 2}}%s}\
      """;

  /** What differs between two collections that have the same records. */
  private static final List<String> INCIDENTAL =
      List.of(
          "version",
          "hlc",
          "time",
          "as_of",
          "request_id",
          "session_token",
          "cursor",
          "consistency_info",
          "search_info");

  private static final Function<Side, String> NO_VERSION = _ -> "";

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private final List<String> moments = new ArrayList<>();
  private final Set<String> outcomes = new HashSet<>();
  @TempDir private Path directory;
  private RawHttp http;

  /** One tenant in the shared collection, or the collection that stands for it. */
  private record Side(String collection, List<String> headers) {
    static List<Side> of(String tenant) {
      String strong = "X-Consistency-Level: strong";
      return List.of(
          new Side("shared", List.of(strong, "X-Tenant: " + tenant)),
          new Side("own-" + tenant, List.of(strong)));
    }
  }

  @Test
  void threeTenantsEqualThreeCollections() {
    run(10);
  }

  @Test
  @Tag("long")
  void alsoAfterManyWrites() {
    run(100);
  }

  private void run(int steps) {
    try (Standalone _ = start("data")) {
      ok(
          http.send(
              "PUT",
              "/v1/collections/shared",
              DEFINITION.formatted(",\"tenancy\":true,\"shards\":2")));
      for (String tenant : TENANTS) {
        ok(http.send("PUT", "/v1/collections/own-" + tenant, DEFINITION.formatted("")));
        both(tenant, "/vectors", NO_VERSION, "{'vectors':[%s]}".formatted(records(IDS.size())));
      }
      steps(steps);
      addLargeNeighbour();
      steps(steps);
      ok(http.send("POST", "/v1/collections/shared/compact", ""));
    }
    try (Standalone _ = start("data")) {
      TENANTS.forEach(this::readEverything);
      steps(steps);
    }
    DatabaseRestore.of(new Past(archive(), "latest", Optional.empty()))
        .write(directory.resolve("restored"), _ -> {});
    try (Standalone _ = start("restored")) {
      steps(steps);
      TENANTS.forEach(this::readEverything);
    }
    assertThat(outcomes).contains("conflict", "updated", "deleted");
  }

  private Standalone start(String data) {
    Standalone server =
        Standalone.start(
            StandaloneConfig.builder(directory.resolve(data))
                .port(0)
                .archive(Optional.of(archive()))
                .build());
    http = new RawHttp(server.port());
    return server;
  }

  private ArchiveSettings archive() {
    return new ArchiveSettings(
        directory.resolve("archive").toString(), Duration.ofSeconds(1), Optional.empty());
  }

  /** It makes the first tenant a small part of its shard, which is then read in other ways. */
  private void addLargeNeighbour() {
    String name =
        IntStream.range(0, 100)
            .mapToObj(i -> "large" + i)
            .filter(
                other -> ShardHash.shardOf(other, 2) == ShardHash.shardOf(TENANTS.getFirst(), 2))
            .findFirst()
            .orElseThrow();
    String records =
        IntStream.range(0, 400).mapToObj(i -> record("" + i, "")).collect(Collectors.joining(","));
    ok(
        http.send(
            "POST",
            "/v1/collections/shared/vectors",
            ("{'vectors':[" + records + "]}").replace('\'', '"'),
            "X-Tenant: " + name));
  }

  private void steps(int count) {
    for (int step = 0; step < count; step++) {
      String tenant = one(TENANTS);
      write(tenant);
      for (String read : List.of(one(reads()), one(reads()))) {
        // The same request for the next tenant would find this one's answer in a shared cache.
        String moment = random.nextInt(3) == 0 ? one(moments) : "";
        read(tenant, read, moment);
        read(one(TENANTS), read, moment);
      }
    }
  }

  private void write(String tenant) {
    String id = one(IDS);
    Function<Side, String> version = side -> version(side, id);
    switch (random.nextInt(10)) {
      case 0, 1, 2 ->
          both(tenant, "/vectors", NO_VERSION, "{'vectors':[%s]}".formatted(records(8)));
      case 3 ->
          both(
              tenant,
              "/vectors",
              NO_VERSION,
              "{'vectors':[%s]}".formatted(record(id, ",'if_absent':true")));
      case 4 ->
          both(
              tenant,
              "/vectors",
              version,
              "{'vectors':[%s]}".formatted(record(id, ",'if_version':'VERSION'")));
      case 5 ->
          both(
              tenant,
              "/vectors/patch",
              NO_VERSION,
              "{'id':'%s','metadata':%s}".formatted(id, metadata()));
      case 6 -> both(tenant, "/vectors/delete", NO_VERSION, "{'ids':['%s']}".formatted(id));
      case 7 -> both(tenant, "/vectors/delete", NO_VERSION, "{'filters':%s}".formatted(filter()));
      case 8 ->
          both(
              tenant,
              "/vectors/patch",
              NO_VERSION,
              "{'filters':%s,'metadata':%s}".formatted(filter(), metadata()));
      default ->
          both(
              tenant,
              "",
              version,
              ("{'operations':[{'collection':'COLLECTION','patch':{'id':'%s','metadata':%s,'if_version':'VERSION'}},"
                      + "{'collection':'COLLECTION','upsert':%s}]}")
                  .formatted(id, metadata(), record("of-transaction", "")));
    }
    JsonNode now = json(send(Side.of(tenant).getFirst(), "/vectors/count", "{}"));
    moments.add(now.at("/consistency_info/as_of").asText());
  }

  /** The version of a record; one that no record has if it does not exist. */
  private String version(Side side, String id) {
    return json(send(side, "/vectors/get", "{'id':'%s'}".formatted(id)))
        .path("version")
        .asText(moments.isEmpty() ? "1" : moments.getFirst());
  }

  /** Each has a route and the fields of its body. */
  private List<String> reads() {
    String words = "'%s %s'".formatted(one(WORDS), one(WORDS));
    String nearest = "{'nearest':{'vector':%s}}".formatted(vector(4));
    return List.of(
        "/search 'vector':%s,'k':5".formatted(vector(4)),
        "/search 'vector':%s,'filters':%s".formatted(vector(4), filter()),
        "/search 'text':%s,'highlight':true,'facets':['tag']".formatted(words),
        "/search 'text':%s,'k':3".formatted(words),
        "/search 'text':%s,'vector':%s".formatted(words, vector(4)),
        "/search/batch 'vectors':[%s,%s],'k':3".formatted(vector(4), vector(4)),
        "/query 'query':{'text':%s},'filters':%s".formatted(words, filter()),
        "/query 'query':{'text':%s,'match':'all'},'order_by':'-n'".formatted(words),
        "/query 'query':{'fuse':[{'text':%s},%s]},'group_by':'tag'".formatted(words, nearest),
        "/query 'query':{'nearest':{'vector':%s,'using':'terms'}}".formatted(sparse()),
        "/query 'query':{'nearest':{'id':'%s','using':'image'}}".formatted(one(IDS)),
        "/query 'query':{'recommend':{'positive':['%s'],'negative':['%s']}}"
            .formatted(IDS.get(random.nextInt(3)), IDS.get(6 + random.nextInt(3))),
        "/query 'query':{'mmr':{'from':%s}},'k':4".formatted(nearest),
        "/query 'query':{'rescore':{'from':%s,'nearest':{'vector':%s,'using':'terms'}}}"
            .formatted(nearest, sparse()),
        "/query 'filters':%s,'facets':['tag','free'],'order_by':'n','offset':1".formatted(filter()),
        "/query 'k':20",
        "/vectors/get 'ids':['%s','missing']".formatted(one(IDS)),
        "/vectors/count 'filters':%s".formatted(filter()),
        "/vectors/count 'filters':{}",
        "/vectors/history 'id':'%s'".formatted(one(IDS)),
        "/vectors/scroll 'limit':3",
        "/vectors/scroll 'limit':2,'filters':%s".formatted(filter()));
  }

  private void readEverything(String tenant) {
    for (String read : reads()) {
      read(tenant, read, "");
      read(tenant, read, one(moments));
    }
  }

  private void read(String tenant, String read, String moment) {
    String[] parts = read.split(" ", 2);
    String fields = parts[1] + (moment.isEmpty() ? "" : ",'as_of':'" + moment + "'");
    var answers = new ArrayList<List<String>>();
    for (Side side : Side.of(tenant)) {
      var pages = new ArrayList<String>();
      String cursor = "";
      do {
        RawHttp.Response page = send(side, parts[0], "{" + fields + cursor + "}");
        JsonNode next = json(page).path("cursor");
        cursor = next.isTextual() ? ",'cursor':'" + next.asText() + "'" : "";
        pages.add(essence(side, page));
      } while (!cursor.isEmpty());
      answers.add(pages);
    }
    assertThat(answers.getFirst())
        .as("%s of %s as of '%s'", read, tenant, moment)
        .isEqualTo(answers.getLast());
  }

  /** Sends a write to both sides; the empty route is that of transactions. */
  private void both(String tenant, String route, Function<Side, String> version, String body) {
    var answers = new ArrayList<String>();
    for (Side side : Side.of(tenant)) {
      String own =
          body.replace("COLLECTION", side.collection()).replace("VERSION", version.apply(side));
      RawHttp.Response answer = send(side, route, own);
      outcomes.addAll(json(answer).findValuesAsText("outcome"));
      answers.add(essence(side, answer));
    }
    assertThat(answers.getFirst())
        .as("%s %s of %s", route, body, tenant)
        .isEqualTo(answers.getLast());
  }

  private RawHttp.Response send(Side side, String route, String body) {
    String path =
        route.isEmpty() ? "/v1/transactions" : "/v1/collections/" + side.collection() + route;
    return http.send("POST", path, body.replace('\'', '"'), side.headers().toArray(String[]::new));
  }

  private static String essence(Side side, RawHttp.Response response) {
    JsonNode body = json(response);
    // Two requests that are equally malformed would prove nothing.
    assertThat(body.at("/error/code").asText())
        .as(response.text())
        .isIn("", "conflict", "record_not_found");
    return response.status()
        + " "
        + withoutIncidental(body).toString().replace(side.collection(), "COLLECTION");
  }

  private static JsonNode withoutIncidental(JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.remove(INCIDENTAL);
      if (object.has("ids")) {
        object.remove("versions");
      }
    }
    node.forEach(TenantsModelTest::withoutIncidental);
    return node;
  }

  private static void ok(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isBetween(200, 202);
  }

  private String records(int count) {
    var ids = new ArrayList<>(IDS);
    Collections.shuffle(ids, random);
    return ids.stream().limit(count).map(id -> record(id, "")).collect(Collectors.joining(","));
  }

  private String record(String id, String more) {
    return "{'id':'%s','vector':%s,'vectors':{'terms':%s,'image':%s},'metadata':%s%s}"
        .formatted(id, vector(4), sparse(), vector(2), metadata(), more);
  }

  private String metadata() {
    String text =
        Stream.generate(() -> one(WORDS)).limit(random.nextInt(6)).collect(Collectors.joining(" "));
    return "{'text':'%s','tag':'t%d','n':%d,'free':%d}"
        .formatted(text, random.nextInt(4), random.nextInt(10), random.nextInt(3));
  }

  private String filter() {
    return one(
        List.of(
            "{'tag':'t%d'}".formatted(random.nextInt(4)),
            "{'n':{'$gte':%d}}".formatted(random.nextInt(10)),
            "{'free':%d}".formatted(random.nextInt(3)),
            "{'text':{'$text':'%s'}}".formatted(one(WORDS)),
            "{'$ids':['%s','a0/1','1']}".formatted(one(IDS)),
            "{'$not':{'$ids':['%s']},'tag':{'$ne':'t0'}}".formatted(one(IDS))));
  }

  private String vector(int dimension) {
    return random.doubles(dimension, -1, 1).mapToObj(x -> "" + (float) x).toList().toString();
  }

  private String sparse() {
    int first = random.nextInt(4);
    return "{'indices':[%d,%d],'values':%s}"
        .formatted(first, first + 1 + random.nextInt(4), vector(2));
  }

  private <T> T one(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
