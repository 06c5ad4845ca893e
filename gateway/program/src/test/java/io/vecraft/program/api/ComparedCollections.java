package io.vecraft.program.api;

import static io.vecraft.program.api.ErrorAnswers.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.assembly.ArchiveSettings;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same random writes and reads to two places, which must answer alike. */
abstract class ComparedCollections {
  static final String STRONG = "X-Consistency-Level: strong";

  static final List<String> IDS =
      List.of("1", "2", "3", "4", "5", "6", "a", "a/1", "b/1", "/", "\u00e9", "x".repeat(512));
  private static final List<String> WORDS =
      List.of("red", "green", "shoe", "coat", "river", "stone", "cloud", "lamp");
  static final String DEFINITION =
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

  static final Function<Side, String> NO_VERSION = _ -> "";

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));
  private final List<String> moments = new ArrayList<>();
  final Set<String> outcomes = new HashSet<>();
  @TempDir Path directory;
  RawHttp http;

  /** A collection, and the headers of its requests. */
  record Side(String collection, List<String> headers) {}

  /** Those who have records of their own. */
  abstract List<String> owners();

  /** The two places of an owner's records. */
  abstract List<Side> sides(String owner);

  /** What must be equal of the pages of a read. */
  List<String> compared(String route, List<String> pages) {
    return pages;
  }

  Standalone start(String data) {
    Standalone server =
        Standalone.start(
            StandaloneConfig.builder(directory.resolve(data))
                .port(0)
                .archive(Optional.of(archive()))
                .build());
    http = new RawHttp(server.port());
    return server;
  }

  ArchiveSettings archive() {
    return new ArchiveSettings(
        directory.resolve("archive").toString(), Duration.ofSeconds(1), Optional.empty());
  }

  /** Raises the shards of a collection, and takes steps until it has them. */
  void split(String collection, int shards) {
    String path = "/v1/collections/" + collection;
    ok(http.send("PATCH", path, "{\"shards\":%d}".formatted(shards)));
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(50))
        .atMost(Duration.ofMinutes(2))
        .until(() -> {
          steps(1);
          return json(http.send("GET", path, "")).path("shard_states").size() == shards;
        });
    owners().forEach(this::readEverything);
  }

  void steps(int count) {
    for (int step = 0; step < count; step++) {
      String owner = one(owners());
      write(owner);
      for (String read : List.of(one(reads()), one(reads()))) {
        // The same request for the next owner would find this one's answer in a shared cache.
        String moment = random.nextInt(3) == 0 ? one(moments) : "";
        read(owner, read, moment);
        read(one(owners()), read, moment);
      }
    }
  }

  private void write(String owner) {
    String id = one(IDS);
    Function<Side, String> version = side -> version(side, id);
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> both(owner, "/vectors", NO_VERSION, "{'vectors':[%s]}".formatted(records(8)));
      case 3 ->
          both(
              owner,
              "/vectors",
              NO_VERSION,
              "{'vectors':[%s]}".formatted(record(id, ",'if_absent':true")));
      case 4 ->
          both(
              owner,
              "/vectors",
              version,
              "{'vectors':[%s]}".formatted(record(id, ",'if_version':'VERSION'")));
      case 5 ->
          both(
              owner,
              "/vectors/patch",
              NO_VERSION,
              "{'id':'%s','metadata':%s}".formatted(id, metadata()));
      case 6 -> both(owner, "/vectors/delete", NO_VERSION, "{'ids':['%s']}".formatted(id));
      case 7 -> both(owner, "/vectors/delete", NO_VERSION, "{'filters':%s}".formatted(filter()));
      case 8 ->
          both(
              owner,
              "/vectors/patch",
              NO_VERSION,
              "{'filters':%s,'metadata':%s}".formatted(filter(), metadata()));
      default ->
          both(
              owner,
              "",
              version,
              ("{'operations':[{'collection':'COLLECTION','patch':{'id':'%s','metadata':%s,'if_version':'VERSION'}},"
                      + "{'collection':'COLLECTION','upsert':%s}]}")
                  .formatted(id, metadata(), record("of-transaction", "")));
    }
    JsonNode now = json(send(sides(owner).getFirst(), "/vectors/count", "{}"));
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

  void readEverything(String owner) {
    for (String read : reads()) {
      read(owner, read, "");
      read(owner, read, one(moments));
    }
  }

  private void read(String owner, String read, String moment) {
    String[] parts = read.split(" ", 2);
    String fields = parts[1] + (moment.isEmpty() ? "" : ",'as_of':'" + moment + "'");
    var answers = new ArrayList<List<String>>();
    for (Side side : sides(owner)) {
      var pages = new ArrayList<String>();
      String cursor = "";
      do {
        RawHttp.Response page = send(side, parts[0], "{" + fields + cursor + "}");
        JsonNode next = json(page).path("cursor");
        cursor = next.isTextual() ? ",'cursor':'" + next.asText() + "'" : "";
        pages.add(essence(side, page));
      } while (!cursor.isEmpty());
      answers.add(compared(parts[0], pages));
    }
    assertThat(answers.getFirst())
        .as("%s of %s as of '%s'", read, owner, moment)
        .isEqualTo(answers.getLast());
  }

  /** Sends a write to both sides; the empty route is that of transactions. */
  void both(String owner, String route, Function<Side, String> version, String body) {
    var answers = new ArrayList<String>();
    for (Side side : sides(owner)) {
      String own =
          body.replace("COLLECTION", side.collection()).replace("VERSION", version.apply(side));
      RawHttp.Response answer = send(side, route, own);
      outcomes.addAll(json(answer).findValuesAsText("outcome"));
      answers.add(essence(side, answer));
    }
    assertThat(answers.getFirst())
        .as("%s %s of %s", route, body, owner)
        .isEqualTo(answers.getLast());
  }

  RawHttp.Response send(Side side, String route, String body) {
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
    node.forEach(ComparedCollections::withoutIncidental);
    return node;
  }

  static void ok(RawHttp.Response response) {
    assertThat(response.status()).as(response.text()).isBetween(200, 202);
  }

  String records(int count) {
    var ids = new ArrayList<>(IDS);
    Collections.shuffle(ids, random);
    return ids.stream().limit(count).map(id -> record(id, "")).collect(Collectors.joining(","));
  }

  String record(String id, String more) {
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
