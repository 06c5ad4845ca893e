package io.vecraft.program.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The dumps of other systems, in the shapes that their manuals describe. */
class DumpsTest {
  @TempDir Path directory;

  private Path json(String text) throws IOException {
    return Imported.write(directory, "a.json", text.replace('\'', '"'));
  }

  private static ImportOptions fields(
      String id, String vector, String text, @Nullable String metadata) {
    return new ImportOptions(
        id,
        vector,
        Optional.of(text),
        "",
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.ofNullable(metadata),
        false,
        TargetShape.PLAIN);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'_index':'i','_id':'a','_source':{'embedding':[1.5,2],'n':1}} | _id | _source.embedding | _source | {'_index':'i','n':1}
          {'custom_id':'a','response':{'data':[{'embedding':[1.5,2]}]}} | custom_id | response.data[0].embedding | | {}
          {'id':'a','data':[{'v':[9,9]},{'v':[1.5,2],'n':1}]} | id | data.1.v | | {'data':[{'v':[9,9]},{'n':1}]}
          {'_id':{'$oid':'a'},'plot':[1.5,2]} | _id.$oid | plot | | {}
          {'_id':{'$oid':'a'},'plot':[1.5,2]} | _id | plot | | {}
          {'Doc':{'ID':'a','Vec':'[1.5, 2]'}} | doc.id | doc.vec | | {}
          {'id':'a','x.y':[1.5,2],'x':{'y':1}} | id | x.y | | {'x':{'y':1}}
          """)
  void pathsLeadIntoRecords(
      String line, String id, String vector, @Nullable String metadata, String stored)
      throws IOException {
    Imported imported = Imported.read(json(line), fields(id, vector, "text", metadata));
    assertThat(imported.ids()).containsExactly("a");
    assertThat(imported.vector(0)).containsExactly(1.5f, 2);
    assertThat(imported.metadata()).containsExactly(stored.replace('\'', '"'));
    assertThat(imported.notes()).doesNotContain("warning");
  }

  @Test
  void aNestedTextIsEmbeddedAndStaysAField() throws IOException {
    Path file = json("{'id':'a','_source':{'body':'hi'}}");
    Imported imported = Imported.read(file, fields("id", "vector", "_source.body", "_source"));
    assertThat(imported.records().getFirst().text()).contains("hi");
    assertThat(imported.metadata()).containsExactly("{\"body\":\"hi\"}");
  }

  @Test
  void aPathThatLeadsNowhereIsReported() throws IOException {
    Imported imported = Imported.read(json("{'text':'x'}"), fields("a.b", "c.d", "text", "e.f"));
    assertThat(imported.notes()).contains("a.b of --id-field", "c.d of --vector-field");
    assertThat(imported.records().getFirst().warnings())
        .containsExactly("there is no object in the field e.f of --metadata-field");
  }

  @Test
  void aNestedVectorIsNamed() throws IOException {
    assertThatThrownBy(() -> Imported.read(json("{'r':{'data':[{'embedding':[1.5,2]}]}}")))
        .hasMessageContaining("use --vector-field 'r.data[0].embedding'");
    assertThat(Imported.read(json("{'text':'x','metadata':{'embedding':[1.5,2]}}")).notes())
        .contains("warning", "use --vector-field metadata.embedding");
  }

  @Test
  void theNameOfAModelIsNoVector() throws IOException {
    Imported imported = Imported.read(json("{'text':'x','embedding':'MiniLML6v2abcdef'}"));
    assertThat(imported.records().getFirst().vector()).isEmpty();
    assertThat(imported.notes()).isEmpty();
  }

  @Test
  void theOnlyListOfFloatsIsFoundInALaterRow() throws IOException {
    String rows = "{'text':'x','openai':null}\n".repeat(200) + "{'text':'y','openai':[0,0,0,0.5]}";
    assertThat(Imported.read(json(rows)).notes()).contains("use --vector-field openai");
    String cells = "text,openai\n" + "x,\n".repeat(200) + "y,\"[0,0.5]\"";
    assertThat(Imported.read(Imported.write(directory, "a.csv", cells)).notes())
        .contains("use --vector-field openai");
  }

  @Test
  void theColumnsOfChromaAreRecords() throws IOException {
    String page =
        "{'ids':['a','b'],'embeddings':[[1,2],[3,4]],'documents':['x',null],'uris':null,'metadatas':[null,{'n':1}]}";
    Imported imported = Imported.read(json(page + "\n" + page.replace("'a','b'", "'c','d'")));
    assertThat(imported.ids()).containsExactly("a", "b", "c", "d");
    assertThat(imported.vector(1)).containsExactly(3, 4);
    assertThat(imported.metadata()).startsWith("{\"text\":\"x\"}", "{\"n\":1}");
    assertThatThrownBy(() -> Imported.read(json(page.replace(",[3,4]", ""))))
        .hasMessageContaining("has 2 ids and 1 embeddings");
    assertThat(Imported.read(json("{'ids':['a'],'embeddings':null,'documents':['x']}")).notes())
        .contains("warning: the file has no embeddings");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a,\"[1,2]\",x\nb,\"[3,4]\",y\n",
        "a,\"[1,2]\",x\nb,\"[3,4]\",text\n",
        "a\t{1,2}\tx\nb\t{3,4}\ty\n"
      })
  void aLineThatHoldsAVectorIsNoHeader(String text) throws IOException {
    Path file = Imported.write(directory, "a.csv", text);
    assertThatThrownBy(() -> Imported.read(file))
        .hasMessageContainingAll("line 1 holds a vector", "HEADER", "--id-field column1");
    Imported imported = Imported.read(file, fields("column1", "vector", "text", null));
    assertThat(imported.ids()).containsExactly("a", "b");
    assertThat(imported.vector(0)).containsExactly(1, 2);
  }

  @Test
  void aColumnHasOneTypeInAllParts() throws IOException {
    Imported.write(directory, "1.csv", "id,text,zip\na,x,10001\n");
    Imported.write(directory, "2.csv", "id,text,zip\nb,x,02108\n");
    assertThat(Imported.read(directory).metadata())
        .containsExactly(
            "{\"text\":\"x\",\"zip\":\"10001\"}", "{\"text\":\"x\",\"zip\":\"02108\"}");
  }

  @Test
  void aFieldOfAFolderJoinsThoseOfTheRecordUnlessItHasAValueThere() throws IOException {
    String rows = "{'vector':[1],'n':'ü'}\n{'vector':[1],'lang':'en'}\n{'vector':[1],'lang':null}";
    Imported.write(
        Files.createDirectory(directory.resolve("lang=de")), "a.jsonl", rows.replace('\'', '"'));
    assertThat(Imported.read(directory).metadata())
        .containsExactly("{\"n\":\"ü\",\"lang\":\"de\"}", "{\"lang\":\"en\"}", "{\"lang\":\"de\"}");
  }

  @Test
  void aFolderGivesItsFieldsUnlessAFileIsNamedAlone() throws IOException {
    Path folder =
        Files.createDirectories(directory.resolve("run=7/data/lang=de/_temporary")).getParent();
    Imported.write(folder, "_temporary/b.jsonl", "{\"vector\":[2]}");
    Imported.write(folder, "README.md", "Parts");
    Path file = Imported.write(folder, "a.jsonl", "{\"vector\":[1]}");
    for (Path named :
        List.of(
            folder, directory.resolve("run=7/data"), directory.resolve("run=7/data/*/*.jsonl"))) {
      assertThat(Imported.read(named).metadata()).containsExactly("{\"lang\":\"de\"}");
    }
    assertThat(Imported.read(file).metadata()).containsExactly("{}");
    assertThat(Imported.read(file).notes()).contains("warning: the folder lang=de gives no field");

    Files.createDirectory(folder.resolve("_delta_log"));
    assertThatThrownBy(() -> Imported.read(folder)).hasMessageContaining("also hold deleted rows");
    assertThatThrownBy(() -> Imported.read(directory.resolve("*.npy")))
        .hasMessageContaining("no file matches");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[]", "[1,NaN]", "[1,", "oops", ""})
  void aBadVectorDoesNotMakeALineTheHeader(String bad) throws IOException {
    for (int at = bad.equals("oops") ? 1 : 0; at < 3; at++) {
      List<String> lines = new ArrayList<>(List.of("7,\"[1,2]\"", "8,\"[3,4]\""));
      lines.add(at, "9,\"" + bad + "\"");
      Path file = Imported.write(directory, "a.csv", String.join("\n", lines));
      assertThatThrownBy(() -> Imported.read(file, ImportOptions.defaults().skippingBadRows()))
          .hasMessageContaining("so the file has no header");
    }
  }

  @Test
  void aFirstLineThatMayBeARecordIsWarnedOf() throws IOException {
    Path file = Imported.write(directory, "a.csv", "7,oops\n8,\"[3,4]\"");
    assertThat(Imported.read(file).notes()).contains("warning: line 1 is read as the header");
  }

  @Test
  void aHeaderMayNameAnInterval() throws IOException {
    Path file = Imported.write(directory, "a.csv", "text,\"(0, 10)\"\nx,1\n");
    assertThat(Imported.read(file).metadata()).containsExactly("{\"text\":\"x\",\"(0, 10)\":1}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "text,embedding\nx,oops\ny,\"[1,2]\"",
        "{'text':'x','embedding':'oops'}\n{'text':'y','embedding':'[1,2]'}",
        "{'text':'x','embedding':'[]'}\n{'text':'y','embedding':[1,2]}"
      })
  void aBadFirstVectorDoesNotHideItsColumn(String text) throws IOException {
    Path file = Imported.write(directory, "rows", text.replace('\'', '"'));
    TargetShape open = TargetShape.of(JsonReader.MAPPER.createObjectNode(), true);
    Imported imported =
        Imported.read(file, ImportOptions.defaults().with(Map.of(), open).skippingBadRows());
    assertThat(imported.ids()).containsExactly("1");
    assertThat(imported.vector(0)).containsExactly(1, 2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "title,loc\na,\nb,\"(52.5,13.4)\"",
        "{'title':'a'}\n{'title':'b','loc':[52.5,13.4]}"
      })
  void lateNumbersNextToATextFieldStayMetadata(String text) throws IOException {
    Path file = Imported.write(directory, "rows", text.replace('\'', '"'));
    TargetShape words =
        TargetShape.of(JsonReader.MAPPER.readTree("{\"text_fields\":{\"title\":{}}}"), true);
    Imported imported = Imported.read(file, ImportOptions.defaults().with(Map.of(), words));
    assertThat(imported.metadata().getLast()).contains("52.5");
    assertThat(imported.notes()).contains("warning: loc becomes metadata");
  }

  @ParameterizedTest
  @ValueSource(ints = {48, 64, 384, 3072})
  void base64OfNarrowerFloatsIsNoVector(int dimension) {
    Random random = new Random(dimension);
    ByteBuffer single = ByteBuffer.allocate(4 * dimension).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer widened = ByteBuffer.allocate(4 * dimension).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer signs = ByteBuffer.allocate(4 * dimension).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer half = ByteBuffer.allocate(2 * dimension).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer brain = ByteBuffer.allocate(2 * dimension).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < dimension; i++) {
      float number = (float) random.nextGaussian();
      single.putFloat(number);
      widened.putFloat(Float.float16ToFloat(Float.floatToFloat16(number)));
      signs.putFloat(Math.copySign(Float.intBitsToFloat(0x3db53db5), number));
      half.putShort(Float.floatToFloat16(number));
      brain.putShort((short) (Float.floatToIntBits(number) >> 16));
    }
    assertThat(Stream.of(single, widened, signs, half, brain))
        .map(
            bytes -> Vectors.decoded(Base64.getEncoder().encodeToString(bytes.array())).isPresent())
        .containsExactly(true, true, true, false, false);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"1.10|1.9", "1,000|2,5", "NA|7", "true|1"})
  void partsHaveTheTypesOfTheWholeTable(String first, String second) throws IOException {
    Path folder = Files.createDirectory(directory.resolve("parts"));
    String part = "text;v\nx;%s\n";
    Imported.write(folder, "1.csv", part.formatted(first));
    Imported.write(folder, "2.csv", part.formatted(second));
    Path whole = Imported.write(directory, "a.csv", part.formatted(first) + "x;" + second);
    assertThat(Imported.read(folder).metadata()).isEqualTo(Imported.read(whole).metadata());
  }

  @Test
  void theCompanionOfAMissingFileIsReported() throws IOException {
    Imported.write(directory, "a.jsonl", "{\"vector\":[1]}");
    Imported.write(directory, "b.jsonl.collection.json", "{}");
    Imported.write(directory, "c.jsonl.part", "{");
    List<Path> names = List.of(directory, directory.resolve("*.jsonl"));
    for (Path named : names) {
      assertThat(Imported.read(named).notes())
          .containsPattern("warning: .*b.jsonl is missing")
          .containsPattern("warning: .*c.jsonl is missing");
    }
    Imported.write(directory, "b.jsonl.count.json", ExportCount.text(3));
    for (Path named : names) {
      assertThatThrownBy(() -> Imported.read(named)).hasMessageContaining("b.jsonl is missing");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"_delta_log/0.json", ".hoodie/hoodie.properties", "metadata/v1.metadata.json"})
  void noWayOfNamingItsFilesHidesATable(String log) throws IOException {
    Files.createDirectories(directory.resolve(log).getParent());
    Files.writeString(directory.resolve(log), "{}");
    Path folder = Files.createDirectories(directory.resolve("data/lang=de"));
    List<Path> files =
        List.of(
            Imported.write(folder, "a.jsonl", "{\"vector\":[1]}"),
            Imported.write(folder, "b.jsonl", "{\"vector\":[2]}"));
    for (List<Path> named :
        List.of(
            files,
            List.of(folder),
            List.of(directory),
            List.of(directory.resolve("*/*/*.jsonl")))) {
      assertThatThrownBy(() -> InputFiles.find(named, Optional.empty()))
          .hasMessageContaining("also hold deleted rows");
    }
    assertThat(Imported.read(files.getFirst()).notes()).containsPattern("warning: .*deleted rows");
  }
}
