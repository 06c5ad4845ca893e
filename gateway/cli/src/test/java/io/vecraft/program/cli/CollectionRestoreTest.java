package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.cli.output.ExitCodes;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A collection of the past comes back next to what there is now. */
@Tag("ci_tier")
class CollectionRestoreTest {
  private static final int RECORDS = 1_200;
  private static final List<String> IDS =
      List.of("a/b", "\"quoted\"", "caf\u00e9 \ud83d\ude00", " ", "\\", "1", "01", "{}");

  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private Standalone server;
  private RestClient api;

  @BeforeEach
  void start() {
    server =
        Standalone.start(
            StandaloneConfig.builder(directory.resolve("data"))
                .port(0)
                .archive(
                    Optional.of(
                        new ArchiveSettings(archive(), Duration.ofSeconds(1), Optional.empty())))
                .build());
    api =
        new RestClient(
            URI.create("http://127.0.0.1:" + server.port()),
            Optional.empty(),
            Duration.ofMinutes(1),
            Duration.ofMinutes(1));
  }

  @AfterEach
  void stop() {
    api.close();
    server.close();
  }

  private String archive() {
    return directory.resolve("archive").toString();
  }

  private int run(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return Vecraft.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }

  private int restore(String collection, String moment, String... more) {
    var arguments =
        new ArrayList<>(
            List.of(
                "collection",
                "restore",
                collection,
                "--from=" + archive(),
                "--to=" + moment,
                "--data=" + directory.resolve("temporary"),
                "--endpoint=" + api.endpoint()));
    arguments.addAll(List.of(more));
    return run(arguments.toArray(String[]::new));
  }

  private void create(String collection) {
    ObjectNode definition = RestClient.object().put("dimension", 2).put("shards", 2);
    definition.putObject("schema").put("year", "integer");
    api.send(RestClient.Call.of("PUT", RestClient.path(collection)).body(definition));
  }

  /**
   * Gives a name to the moment of a write; others have to follow, or the archive waits for them.
   */
  private void name(String snapshot, String version) {
    write("other", List.of("later"), 1);
    assertThat(run("snapshot", "create", snapshot, "--at=" + version, "--from=" + archive()))
        .as(err.toString())
        .isZero();
  }

  private String write(String collection, List<String> ids, double x) {
    ObjectNode body = RestClient.object();
    ArrayNode vectors = body.putArray("vectors");
    for (String id : ids) {
      ObjectNode record = vectors.addObject().put("id", id);
      record.putArray("vector").add(x).add(0.1f);
      record
          .putObject("metadata")
          .put("year", 2026)
          .put("version", "1")
          .put("text", id + "\n\u0000");
    }
    return api.post(RestClient.path(collection) + "/vectors", body).path("hlc").asText();
  }

  private Map<String, String> records(String collection) {
    ObjectNode body = RestClient.object().put("limit", 10_000).put("consistency_level", "strong");
    body.putArray("include").add("metadata").add("vector");
    var records = new TreeMap<String, String>();
    for (JsonNode record :
        api.post(RestClient.path(collection) + "/vectors/scroll", body).path("vectors")) {
      records.put(
          record.path("id").asText(),
          record.path("vector") + " " + record.path("vectors") + " " + record.path("metadata"));
    }
    return records;
  }

  private List<String> collections() {
    return api.get("/v1/collections").path("collections").findValuesAsText("name").stream()
        .sorted()
        .toList();
  }

  @Test
  void zeroVectorsComeBackThoughNewOnesAreNotAllowed() {
    create("other");
    String path = RestClient.path("docs");
    ObjectNode definition = RestClient.object().put("dimension", 2).put("allow_zero_vectors", true);
    api.send(RestClient.Call.of("PUT", path).body(definition));
    ObjectNode zero = RestClient.object();
    zero.putArray("vectors").addObject().put("id", "zero").putArray("vector").add(0).add(0);
    api.post(path + "/vectors", zero);
    api.send(
        RestClient.Call.of("PATCH", path)
            .body(RestClient.object().put("allow_zero_vectors", false)));
    name("then", write("docs", List.of("a"), 1));

    assertThat(restore("docs", "then", "--as=copy")).as(err.toString()).isZero();

    assertThat(records("copy")).hasSize(2).isEqualTo(records("docs"));
    assertThat(api.get(RestClient.path("copy")).path("allow_zero_vectors").asBoolean()).isFalse();
  }

  @Test
  void theCopyHasTheRecordsOfTheMomentAndItsNameOnceItIsComplete() {
    create("docs");
    create("other");
    write("docs", IntStream.range(0, RECORDS).mapToObj(i -> "r" + i).toList(), 1);
    write("docs", IDS, 1.1e18);
    String last = write("other", IDS, 5);
    Map<String, String> before = records("docs");
    assertThat(before).hasSize(RECORDS + IDS.size());
    name("good", last);
    write("docs", List.of("r1", "later"), 7);
    assertThat(
            run(
                "snapshot",
                "verify",
                "--from=" + archive(),
                "--restore=good",
                "--data=" + directory.resolve("temporary")))
        .as(err.toString())
        .isZero();
    assertThat(out.toString()).contains("docs: 1,208 records");
    String[] changes = {
      "journal", "changes", "--from=" + archive(), "--collection=docs", "--id=r1", "--until=" + last
    };
    assertThat(run(changes)).as(err.toString()).isZero();
    assertThat(out.toString().lines()).hasSize(2).last().asString().contains("upsert", "r1");

    assertThat(restore("docs", "good")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("docs exists").contains("--as");

    // What a killed restore leaves, or a collection that a user gave this name.
    create("docs-before-restoring");
    write("docs-before-restoring", List.of("half"), 1);
    assertThat(restore("docs", "good", "--as=docs-before")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString()).contains("vecraft collection drop docs-before-restoring");
    assertThat(records("docs-before-restoring")).hasSize(1);
    api.send(RestClient.Call.of("DELETE", RestClient.path("docs-before-restoring")));
    assertThat(restore("docs", "good", "--as=docs-before")).as(err.toString()).isZero();
    assertThat(records("docs-before")).isEqualTo(before);
    assertThat(records("docs")).hasSize(before.size() + 1);

    api.send(RestClient.Call.of("DELETE", RestClient.path("docs")));
    assertThat(restore("docs", "good", "--json")).as(err.toString()).isZero();
    assertThat(out.toString()).contains("\"records\" : " + before.size());
    assertThat(records("docs")).isEqualTo(before);
    assertThat(api.get(RestClient.path("docs")).path("schema").path("year").asText())
        .isEqualTo("integer");
    assertThat(collections()).containsExactly("docs", "docs-before", "other");
  }

  @Test
  void theCopyKeepsNamedVectorsAndPausesExpiry() throws IOException {
    String name = "Zoë's " + "😀".repeat(60);
    String path = RestClient.path(name);
    create("other");
    String definition = "{\"vectors\":{\"terms\":{\"kind\":\"sparse\"}},\"dimension\":2}";
    api.send(RestClient.Call.of("PUT", path).body(RestClient.JSON.readTree(definition)));
    api.post(
        path + "/vectors",
        RestClient.JSON.readTree(
            """
            {"vectors": [{"id": "a", "vectors": {"terms": {"indices": [7], "values": [0.1]}}},
                         {"id": "b", "vectors": {}, "metadata": {"year": 1}}]}
            """));
    JsonNode ttl = RestClient.JSON.readTree("{\"ttl\":{\"field\":\"end\",\"default_s\":60}}");
    name("good", api.send(RestClient.Call.of("PATCH", path).body(ttl)).body().path("hlc").asText());
    Map<String, String> before = records(name);
    api.send(RestClient.Call.of("DELETE", path));

    assertThat(restore(name, "good")).as(err.toString()).isZero();
    assertThat(records(name)).isEqualTo(before).hasSize(2);
    assertThat(api.get(path).path("ttl"))
        .hasToString("{\"field\":\"end\",\"default_s\":60,\"paused\":true}");
    assertThat(err.toString())
        .contains("collection alter 'Zoë'\\''s ", "--ttl paused=false")
        .doesNotContain("warning");
  }

  @Test
  void aCopyAndAnExportHaveIndexesAnnotationsAndTheVectorsOfTheirMoment() throws IOException {
    create("other");
    send(
        "PUT",
        "",
        """
        {"dimension": 2, "metric": "l1", "indexes": {"year": "integer"}, "annotations": {"of": "a program"},
         "allow_zero_vectors": true, "vectors": {"image": {"dimension": 2}, "kept": {"dimension": 1, "metric": "l1"}}}
        """);
    String batch =
        """
        {"operations": [
          {"upsert": [{"id": "a", "vector": [1, 2], "vectors": {"image": [0, 0], "kept": [3]}},
                      {"id": "b", "vectors": {"image": [1, 0]}, "metadata": {"year": 1}}]},
          {"patch": [{"id": "a", "replace": true, "metadata": {"year": "unknown", "end": null}},
                     {"id": "b", "remove": ["year"]}]}]}
        """;
    name("good", send("POST", "/vectors/batch", batch).path("hlc").asText());
    Map<String, String> before = records("docs");
    ObjectNode definition = DefinitionFile.of(api.get(RestClient.path("docs")));
    send("PATCH", "", "{\"vectors\": {\"image\": null}}");
    send("PATCH", "", "{\"vectors\": {\"image\": {\"dimension\": 2}}}");
    String file = directory.resolve("docs.jsonl").toString();

    assertThat(restore("docs", "good", "--as=copy")).as(err.toString()).isZero();
    ok("export", "docs", file, "--endpoint=" + api.endpoint());
    ok("import", file, "--collection=imported", "--endpoint=" + api.endpoint());

    assertThat(records("copy")).isEqualTo(before);
    assertThat(records("imported")).isEqualTo(records("docs")).isNotEqualTo(before).hasSize(2);
    for (String name : List.of("copy", "imported")) {
      assertThat(DefinitionFile.of(api.get(RestClient.path(name))).put("name", "docs"))
          .isEqualTo(definition.put("name", "docs"));
    }
  }

  private JsonNode send(String method, String path, String body) throws IOException {
    var call = RestClient.Call.of(method, RestClient.path("docs") + path);
    return api.send(call.body(RestClient.JSON.readTree(body))).body();
  }

  @Test
  void aCollectionThatDidNotExistIsRefused() {
    create("docs");
    create("other");
    name("good", write("docs", IDS, 1));
    assertThat(restore("dcs", "good")).isEqualTo(ExitCodes.FAILURE);
    assertThat(err.toString()).contains("no collection dcs").contains("docs, other");
    assertThat(collections()).containsExactly("docs", "other");
  }

  private String ok(String... arguments) {
    assertThat(run(arguments)).as(err.toString()).isZero();
    return out.toString();
  }

  private JsonNode changes(String filter) throws IOException {
    // Returns when the archive has all writes.
    ok("snapshot", "create", "--endpoint=" + api.endpoint());
    return new ObjectMapper()
        .readTree(ok("journal", "changes", "--from=" + archive(), filter, "--json"))
        .path("changes");
  }

  @Test
  void changesAreFoundByTheNameThatTheirCollectionHad() throws IOException {
    create("docs");
    create("docs-before");
    write("docs", List.of("damaging"), 1);
    write("docs-before", List.of("copied"), 1);
    ok("collection", "swap", "docs", "docs-before", "--endpoint=" + api.endpoint());
    write("docs", List.of("later"), 1);
    write("docs-before", List.of("unrelated"), 1);
    assertThat(changes("--collection=docs"))
        .map(change -> (change.path("kind").asText() + " " + change.path("id").asText()).strip())
        .containsExactly(
            "upsert later",
            "swap_collections",
            "swap_collections",
            "upsert copied",
            "upsert damaging",
            "create_collection",
            "create_collection");
  }
}
