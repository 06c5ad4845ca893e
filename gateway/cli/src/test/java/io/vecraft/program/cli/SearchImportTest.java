package io.vecraft.program.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Import, export and undo of texts, of named vectors and of records without a vector. */
class SearchImportTest {
  private static final String HOME = System.getProperty("user.home");
  private static final String VECTORS =
      json(
          "--vectors={'image':{'dimension':2},'terms':{'kind':'sparse'},'tokens':{'kind':'multi','dimension':1}}");
  private static final String VALUES =
      "{'image':[1.0,0.1],'terms':{'indices':[4294967295],'values':[-0.5]},'tokens':[[1.0],[2.0]]}";

  @TempDir static Path directory;
  private static Standalone server;
  private static RestClient api;

  @BeforeAll
  static void start() {
    // Imports keep their state below it.
    System.setProperty("user.home", directory.toString());
    server = Standalone.start(StandaloneConfig.builder(directory.resolve("data")).port(0).build());
    Duration minute = Duration.ofMinutes(1);
    api =
        new RestClient(
            URI.create("http://127.0.0.1:" + server.port()), Optional.empty(), minute, minute);
  }

  @AfterAll
  static void stop() {
    api.close();
    server.close();
    System.setProperty("user.home", HOME);
  }

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  private static String file(String name, String... lines) throws IOException {
    return Files.write(directory.resolve(name), List.of(lines)).toString();
  }

  private static String run(boolean succeeds, String... arguments) {
    var printed = new StringWriter();
    var out = new PrintWriter(printed, true);
    String[] line =
        Stream.concat(Stream.of(arguments), Stream.of("--endpoint=" + api.endpoint()))
            .toArray(String[]::new);
    int exit = Vecraft.commandLine().setOut(out).setErr(out).execute(line);
    assertThat(exit == 0).as("%s", printed).isEqualTo(succeeds);
    return printed.toString();
  }

  private static String run(String... arguments) {
    return run(true, arguments);
  }

  /** The records without their versions, in single quotes. */
  private static List<String> records(String collection) {
    ObjectNode body = RestClient.object().put("consistency_level", "strong");
    body.putArray("include").add("metadata").add("vector");
    return api.post(RestClient.path(collection) + "/vectors/scroll", body)
        .path("vectors")
        .valueStream()
        .map(record -> ((ObjectNode) record).without("version").toString().replace('"', '\''))
        .sorted()
        .toList();
  }

  @Test
  void aFileOfTextsNeedsNoVectors() throws IOException {
    String csv = file("texts.csv", "id,title,text", "a,Dune,sand and spice", "b,Emma,", "c,,");
    assertThat(
            run("import", csv, "--collection=My Texts", "--text-fields=title,text", "--skip-empty"))
        .contains("vecraft search 'My Texts'");
    JsonNode described = api.get(RestClient.path("My Texts"));
    assertThat(described.path("dimension").asInt()).isZero();
    assertThat(described.has("embedding")).isFalse();

    String lines = file("more.jsonl", json("{'id':'d','title':'Solaris','place':[1.5,2.5]}"));
    assertThat(run("import", lines, "--collection=My Texts")).doesNotContain("warning");
    assertThat(records("My Texts"))
        .containsExactly(
            "{'id':'a','metadata':{'text':'sand and spice','title':'Dune'}}",
            "{'id':'b','metadata':{'title':'Emma'}}",
            "{'id':'d','metadata':{'place':[1.5,2.5],'title':'Solaris'}}");

    assertThat(
            run(
                "import",
                file("typo.jsonl", json("{'id':'e','titel':'x'}")),
                "--collection=My Texts"))
        .contains("warning: the first record has none of the text fields text, title");
    assertThat(run(false, "import", csv, "--collection=My Texts", "--text-fields=body"))
        .contains("exists with text_fields");
  }

  private static JsonNode search(String collection, String fields) throws IOException {
    String body = json("{'text':'order of writes','consistency_level':'strong'" + fields + "}");
    return api.post(RestClient.path(collection) + "/search", RestClient.JSON.readTree(body))
        .path("results");
  }

  private static String texts(String name) throws IOException {
    return file(
        name,
        json("{'id':'a','text':'The journal decides the order of all writes'}"),
        json("{'id':'b','text':'Cats sleep'}"),
        json("{'id':'c','text':'Law and order'}"));
  }

  @Test
  void textsRankByWordsAndStillServeWhatNeedsAVector() throws IOException {
    String lines = texts("ranked.jsonl");
    assertThat(run("import", lines)).contains("BM25");
    run("import", lines, "--collection=words", "--text-fields=text");
    run("import", lines, "--collection=hashed", "--embedding=hashing");

    JsonNode hits = search("ranked", "");
    assertThat(hits.findValuesAsText("id")).containsExactly("a", "c");
    assertThat(hits.findValues("score")).isEqualTo(search("words", "").findValues("score"));
    assertThat(hits.at("/0/distance").asDouble())
        .isCloseTo(search("hashed", "").at("/0/distance").asDouble(), within(1e-6));
    for (String more : List.of(",'mode':'vector'", ",'score_threshold':0.2", ",'exact':true")) {
      assertThat(search("ranked", more).findValues("score"))
          .isEqualTo(search("hashed", more).findValues("score"));
    }
    assertThat(search("ranked", ",'text_weight':0.5")).hasSize(3);
    run("search", "ranked", "--like=a");
    run("import", lines, "--embedding=hashing");

    String exported = directory.resolve("ranked-export.jsonl").toString();
    run("export", "ranked", exported);
    run("import", exported, "--collection=same");
    assertThat(search("same", "")).hasSize(2);
    run("import", exported, "--collection=hybrid", "--embedding=hashing");
    assertThat(search("hybrid", "")).hasSize(3);
  }

  @Test
  void anExportGetsTheVectorsOfTheCollectionThatImportsIt() throws IOException {
    String lines = texts("source.jsonl");
    run("import", lines, "--collection=wanted", "--embedding=hashing", "--dimension=4");
    List<String> wanted = records("wanted");
    String own =
        file(
            "own.csv",
            "id,text,vector",
            "a,The journal decides the order of all writes,1 0 0 0",
            "b,Cats sleep,0 1 0 0",
            "c,Law and order,1 1 1 1");

    // Of another model with the same dimension, as only the definition shows.
    run("import", own);
    String exported = directory.resolve("other.jsonl").toString();
    run("export", "own", exported);
    file(
        "other.jsonl.collection.json",
        json("{'dimension':4,'embedding':{'provider':'openai','model':'m'}}"));
    assertThat(run("import", exported, "--collection=next", "--embedding=hashing", "--dimension=4"))
        .contains("The texts are embedded")
        .doesNotContain("warning");
    assertThat(records("next")).isEqualTo(wanted);

    // Nothing says where these vectors are from, so they stay unless the user decides.
    assertThat(run("import", own, "--collection=next", "--batch=1"))
        .containsOnlyOnce("warning")
        .contains("3 records (first: line 2, id a): the vector is not", "--embed-texts");
    assertThat(records("next")).isEqualTo(records("own"));
    run("import", own, "--collection=next", "--embed-texts");
    assertThat(records("next")).isEqualTo(wanted);
    assertThat(run(false, "import", own, "--embed-texts")).contains("has no embedding");

    // A collection of texts without vectors, into an existing one.
    run("import", lines, "--text-fields=text");
    run("export", "source", exported);
    run("import", own, "--collection=next");
    run("import", exported, "--collection=next");
    assertThat(records("next")).isEqualTo(wanted);
  }

  @Test
  void namedVectorsAreReadFromTheFieldsOfTheirNames() throws IOException {
    String lines =
        file(
            "named.jsonl",
            json("{'id':'a','vectors':" + VALUES + "}"),
            json("{'id':'b'," + VALUES.substring(1)));
    run("import", lines, VECTORS);
    String csv =
        file(
            "named.csv",
            "id;image;vectors.terms;tokens",
            "c;1 0.1;\"{\"\"indices\"\":[4294967295],\"\"values\"\":[-0.5]}\";[[1],[2]]");
    run("import", csv, "--separator=;");
    assertThat(records("named"))
        .containsExactlyElementsOf(
            Stream.of("a", "b", "c")
                .map(id -> "{'id':'%s','vectors':%s,'metadata':{}}".formatted(id, VALUES))
                .toList());
    assertThat(run("get", "named", "a")).contains("vector    none", "vectors.tokens  2 rows");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--shards=1", "--dimension=2", "--embedding=hashing"})
  void anExportIsImportedAsTheSameRecordsAndADeleteIsUndone(String kind) throws IOException {
    String name = kind.replaceAll("[^a-z]", "");
    String path = RestClient.path(name) + "/vectors";
    run("collection", "create", name, kind, VECTORS);
    api.post(
        path,
        RestClient.JSON.readTree(
            json(
                "{'vectors':[{'id':'bare','vectors':{},'metadata':{'text':'words','image':'a.png'}},"
                    + ("{'id':'named','vectors':" + VALUES + "}]}"))));
    List<String> before = records(name);
    String exported = directory.resolve(name + ".jsonl").toString();
    run("export", name, exported);
    assertThat(run("import", exported, "--collection=" + name + "-copy")).doesNotContain("warning");
    assertThat(records(name + "-copy")).isEqualTo(before).hasSize(2);
    run("import", exported, "--collection=" + name + "-copy", "--verify");
    String parquet = directory.resolve(name + "-parquet.parquet").toString();
    run("export", name, parquet);
    assertThat(run("import", parquet)).doesNotContain("warning");
    assertThat(records(name + "-parquet")).isEqualTo(before);
    assertThat(DefinitionFile.of(api.get(RestClient.path(name + "-copy"))).toString())
        .isEqualTo(DefinitionFile.of(api.get(RestClient.path(name))).toString());

    JsonNode deleted =
        api.post(path + "/delete", RestClient.JSON.readTree(json("{'ids':['bare','named']}")));
    run("undo", deleted.path("request_id").asText());
    assertThat(records(name)).isEqualTo(before);
  }

  @Test
  void passagesSurviveAnExportAndAnUndo() throws IOException {
    run(
        "collection",
        "create",
        "long",
        json("--embedding={'provider':'hashing','dimension':8,'passages':{'tokens':8}}"));
    run("import", texts("long.jsonl"));
    List<String> before = records("long");
    assertThat(before.getFirst().split("'start'")).hasSizeGreaterThan(2);
    String exported = directory.resolve("long-copy.jsonl").toString();
    run("export", "long", exported);
    assertThat(run("import", exported)).doesNotContain("warning");
    assertThat(records("long-copy")).isEqualTo(before);
    run("import", exported, "--verify");
    String parquet = directory.resolve("long-parquet.parquet").toString();
    run("export", "long", parquet);
    assertThat(run("import", parquet)).doesNotContain("warning");
    assertThat(records("long-parquet")).isEqualTo(before);
    for (String change :
        List.of("delete {'ids':['a']}", "patch {'id':'a','metadata':{'text':'other'}}")) {
      String[] call = json(change).split(" ");
      run(
          "undo",
          api.post("/v1/collections/long/vectors/" + call[0], RestClient.JSON.readTree(call[1]))
              .path("request_id")
              .asText());
      assertThat(records("long")).isEqualTo(before);
    }
  }

  @Test
  void columnsOfASpreadsheetReachTheirTextFieldsAndVectors() throws IOException {
    String csv =
        file(
            "sheet.csv",
            "My books",
            "ID;Title;Image;Terms",
            "a;1984;[1,0];\"{\"\"7\"\": 1.5}\"",
            "b;2010;;");
    assertThat(run("import", csv, "--text-fields=title,body", VECTORS))
        .contains("No column is named like the text field body");
    assertThat(records("sheet"))
        .containsExactly(
            "{'id':'a','vectors':{'image':[1.0,0.0],'terms':{'indices':[7],'values':[1.5]}},'metadata':{'title':'1984'}}",
            "{'id':'b','metadata':{'title':'2010'}}");

    String lines = file("keys.jsonl", json("{'id':'c','Title':'Emma','body':'a novel'}"));
    assertThat(run("import", lines, "--collection=sheet"))
        .contains("field Title is not searched, because the collection spells it title");
  }

  @Test
  void aFieldCalledVectorsIsMetadataWhereNoVectorHasAName() throws IOException {
    run("import", file("wind.jsonl", json("{'id':'a','vector':[1,0],'vectors':{'x':[1,2]}}")));
    assertThat(records("wind"))
        .containsExactly("{'id':'a','vector':[1.0,0.0],'metadata':{'vectors':{'x':[1,2]}}}");
  }

  @Test
  void theCommandThatAnImportSuggestsGivesItsTextsHighlights() throws IOException {
    String lines = file("plain.jsonl", json("{'id':'a','text':'red shoes'}"));
    assertThat(run("import", lines, "--collection=A & B", "--embedding=hashing"))
        .contains("vecraft collection alter 'A & B' --text-fields text");
    assertThat(run(false, "search", "A & B", "shoe", "--highlight")).contains("no text fields");
    run("collection", "alter", "A & B", "--text-fields", "text");
    assertThat(run("search", "A & B", "shoe", "--highlight", "--level=strong"))
        .contains("**shoes**");
  }

  @Test
  void aRecordThatNeverExpiresStaysSoThroughExportAndUndo() throws IOException {
    String lines = file("kept.jsonl", json("{'id':'a','text':'kept'}"));
    run("import", lines, "--text-fields=text");
    run("collection", "alter", "kept", "--ttl=field=end,default_s=3600");
    List<String> never = List.of("{'id':'a','metadata':{'end':null,'text':'kept'}}");

    String exported = directory.resolve("kept-copy.jsonl").toString();
    run("export", "kept", exported);
    assertThat(run("import", exported)).contains("in end (first: line 1) get null");
    assertThat(records("kept-copy")).isEqualTo(never);

    JsonNode patch = RestClient.JSON.readTree(json("{'id':'a','metadata':{'text':'other'}}"));
    String request =
        api.post("/v1/collections/kept/vectors/patch", patch).path("request_id").asText();
    run("undo", request);
    run("undo", request);
    assertThat(records("kept")).isEqualTo(never);

    assertThat(run("import", lines)).contains("in end (first: line 1) expire 3");
    assertThat(records("kept").getFirst()).contains("'end':'2");
  }

  @Test
  void aGrantNamesACollectionWithACommaInQuotes() {
    assertThat(run("key", "create", "reader", "--collection=\"a, b\",c", "--json"))
        .contains("\"read:a, b\", \"read:c\"");
  }
}
