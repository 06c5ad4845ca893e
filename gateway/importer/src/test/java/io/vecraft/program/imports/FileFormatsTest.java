package io.vecraft.program.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.ZstdOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileFormatsTest {
  @TempDir Path directory;

  private Path write(String name, String text) throws IOException {
    return Imported.write(directory, name, text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{\"id\":\"a\",\"vector\":[1,2],\"n\":1},{\"id\":\"b\",\"vector\":[3,4]}]",
        "[\n  {\"id\":\"a\",\"vector\":[1,2],\"n\":1},\n  {\"id\":\"b\",\"vector\":[3,4]}\n]\n",
        "{\n \"id\":\"a\",\n \"vector\":[1,2], \"n\":1}\n{\"id\":\"b\",\n\"vector\":[3,4]}",
        "{\"id\":\"a\",\"vector\":[1,2],\"n\":1}\r{\"id\":\"b\",\"vector\":[3,4]}\r",
        "{\"id\":\"a\",\"vector\":[1,2],\"n\":1}\n\n{\"id\":\"b\",\"vector\":[3,4]}\n",
        "{\"Id\":\"a\",\"embedding\":[1,2],\"payload\":{\"n\":1}}\n"
            + "{\"id\":\"b\",\"values\":[3,4]}\n",
      })
  void objectsInJsonAreReadHoweverTheyAreArranged(String text) throws IOException {
    for (String name : new String[] {"a.json", "a.jsonl"}) {
      Imported imported = Imported.read(write(name, text));
      assertThat(imported.ids()).containsExactly("a", "b");
      assertThat(imported.vector(1)).containsExactly(3, 4);
      assertThat(imported.metadata()).containsExactly("{\"n\":1}", "{}");
    }
  }

  @Test
  void aRecordInAnArrayIsNamedByLineOrNumber() throws IOException {
    String a = "{\"vector\":[1]}";
    assertThat(Imported.read(write("a.json", "[" + a + ", " + a + "]")).places())
        .containsExactly("record 1", "record 2");
    assertThat(Imported.read(write("a.json", "[\n" + a + ",\n" + a + "]")).places())
        .containsExactly("line 2", "line 3");
  }

  @Test
  void deepNestingIsRefusedWithTheLimit() throws IOException {
    String deep = "{\"vector\":[1],\"a\":" + "[".repeat(2000) + "]".repeat(2000) + "}";
    assertThatThrownBy(() -> Imported.read(write("a.jsonl", deep)))
        .hasMessageContaining("line 1 is not JSON: Document nesting depth (1001) exceeds")
        .message()
        .doesNotContain("Constraints", "`");
  }

  @Test
  void vectorsOfAFileHaveOneDimension() throws IOException {
    Path file = write("a.jsonl", "{\"vector\":[1,2]}\n{\"vector\":[3,4]}\n{\"vector\":[5]}\n");
    assertThatThrownBy(() -> Imported.read(file))
        .hasMessageContaining("a.jsonl: line 3 has a vector of 1 numbers, line 1 one of 2");
  }

  @Test
  void givenVectorsAreUsedThoughThereIsAText() throws IOException {
    Imported imported =
        Imported.read(write("a.jsonl", "{\"id\":\"a\",\"embedding\":[1,2],\"text\":\"hi\"}"));
    assertThat(imported.vector(0)).containsExactly(1, 2);
    assertThat(imported.records().getFirst().text()).isEmpty();
    assertThat(imported.metadata()).containsExactly("{\"text\":\"hi\"}");
    assertThat(imported.notes()).contains("field embedding");
  }

  @Test
  void missingNumbersOfPythonAreLeftOut() throws IOException {
    Imported imported =
        Imported.read(write("a.jsonl", "{\"vector\":[1],\"price\":NaN,\"l\":[1,NaN]}"));
    assertThat(imported.metadata()).containsExactly("{\"l\":[1,null]}");
    assertThatThrownBy(() -> Imported.read(write("a.jsonl", "{\"vector\":[1,NaN]}")))
        .hasMessageContaining("line 1: number 1 of the vector is NaN");
  }

  @Test
  void theVersionOfAnExportIsNoMetadata() throws IOException {
    String exported =
        "{\"id\":\"a\",\"version\":\"942476056647434243\",\"vector\":[1],\"metadata\":{\"version\":\"1.2\"}}\n";
    String own = "{\"id\":\"a\",\"version\":\"942476056647434243\",\"vector\":[1],\"n\":2}\n";
    assertThat(Imported.read(write("a.jsonl", exported + own)).metadata())
        .containsExactly("{\"version\":\"1.2\"}", "{\"version\":\"942476056647434243\",\"n\":2}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"id\":{\"0\":\"a\"},\"t\":{\"0\":\"x\"}} | orient='records'",
        "{\"records\":[{\"id\":\"a\"}]} | jq -c '.records[]'",
        "{\"id\":\"a\",\"body\":\"x\"} | its fields are body",
        "{\"vector\":[1]}{ | line 1 is not JSON: more text follows",
        "[{\"vector\":[1]},{\"vector\":[2] | line 1 is not JSON",
        "// exported {} | line 1 is not JSON: Unexpected character ('/')",
        "{\"vector\":[1],\"vector\":[2]} | Duplicate field 'vector'",
        "{\"vector\":[1], x} | line 1 is not JSON: Unexpected character ('x')",
        "{'vector':[1]} | (column 2); in Python, write it with json.dumps",
        "{\"vector\":[1], \"a\":None} | Unrecognized token 'None' (column 20); in Python",
        "{\"vector\":[1], \"a\":.5} | Unexpected character ('.') (column 20)",
        "{\"vector\":[1], \"a\":\"x\ty\"} | line 1 is not JSON: a text has a line break or tab in"
            + " it",
      })
  void messagesNameNoClassOrSetting(String text, String message) throws IOException {
    Path file = write("a.json", text);
    assertThatThrownBy(() -> Imported.read(file))
        .hasMessageContaining(message)
        .message()
        .doesNotContain("Feature", "jackson", "Source", "REDACTED", "code 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.jsonl.gz", "a.csv.gz", "a.jsonl.zst", "a.csv.zst"})
  void compressedTextIsRead(String name) throws IOException {
    Path file = directory.resolve(name);
    try (OutputStream raw = Files.newOutputStream(file);
        OutputStream out =
            name.endsWith("gz") ? new GZIPOutputStream(raw) : new ZstdOutputStream(raw)) {
      String text = name.contains("csv") ? "id,text\na,x\n" : "{\"id\":\"a\",\"text\":\"x\"}\n";
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    assertThat(Imported.read(file).metadata()).containsExactly("{\"text\":\"x\"}");
    Path cut = Files.write(directory.resolve("cut-" + name), new byte[0]);
    byte[] whole = Files.readAllBytes(file);
    Files.write(cut, java.util.Arrays.copyOf(whole, whole.length - 9));
    assertThatThrownBy(() -> Imported.read(cut))
        .isInstanceOf(ImportException.class)
        .hasMessageContaining("cut-" + name + " is damaged or cut short");
  }

  private static byte[] npy(String descr, String shape, byte[] data) {
    String header =
        "{'descr': '%s', 'fortran_order': False, 'shape': %s, }\n".formatted(descr, shape);
    ByteBuffer bytes = ByteBuffer.allocate(10 + header.length() + data.length);
    bytes
        .order(ByteOrder.LITTLE_ENDIAN)
        .put((byte) 0x93)
        .put("NUMPY".getBytes(StandardCharsets.US_ASCII));
    bytes.put((byte) 1).put((byte) 0).putShort((short) header.length());
    return bytes.put(header.getBytes(StandardCharsets.US_ASCII)).put(data).array();
  }

  @ParameterizedTest
  @CsvSource({"|i1,-2,3", "|u1,254,3", "<i2,-2,3", "<i8,-2,3", "<u4,4294967294,3"})
  void quantizedVectorsAreRead(String descr, float first, float second) throws IOException {
    int size = descr.charAt(2) - '0';
    ByteBuffer data = ByteBuffer.allocate(2 * size).order(ByteOrder.LITTLE_ENDIAN);
    for (long value : new long[] {-2, 3}) {
      for (int i = 0; i < size; i++) {
        data.put((byte) (value >> (8 * i)));
      }
    }
    Path file = Files.write(directory.resolve("a.npy"), npy(descr, "(1, 2)", data.array()));
    assertThat(Imported.read(file).vector(0)).containsExactly(first, second);
  }

  private static byte[] zip(Map<String, byte[]> entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue());
      }
    }
    return bytes.toByteArray();
  }

  @Test
  void arraysThatWereSavedTogetherAreRead() throws IOException {
    Map<String, byte[]> arrays = new LinkedHashMap<>();
    arrays.put("ids.npy", npy("<U2", "(2,)", "a0b\0".getBytes(StandardCharsets.UTF_32LE)));
    arrays.put("emb.npy", npy("|i1", "(2, 2)", new byte[] {1, 2, 3, 4}));
    arrays.put("year.npy", npy("<i2", "(2,)", new byte[] {1, 0, 2, 0}));
    arrays.put("ok.npy", npy("|b1", "(2,)", new byte[] {1, 0}));
    arrays.put("all.npy", npy("|b1", "(3,)", new byte[] {1, 0, 1}));
    Path file = Files.write(directory.resolve("a.npz"), zip(arrays));
    Imported imported = Imported.read(file);
    assertThat(imported.ids()).containsExactly("a0", "b");
    assertThat(imported.vector(1)).containsExactly(3, 4);
    assertThat(imported.metadata())
        .containsExactly("{\"year\":1,\"ok\":true}", "{\"year\":2,\"ok\":false}");
    assertThat(imported.notes()).contains("array emb").contains("all is left out");
  }

  private Path resource(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(name))) {
      return Files.write(directory.resolve(name), in.readAllBytes());
    }
  }

  @Test
  void parquetIsRead() throws IOException {
    Imported imported = Imported.read(resource("records-zstd.parquet"));
    assertThat(imported.ids()).containsExactly("a", "b", "c");
    assertThat(imported.vector(1)).containsExactly(2, 3.5f);
    assertThat(imported.metadata())
        .containsExactly(
            "{\"title\":\"Größe\",\"year\":2001,\"price\":1.5,\"active\":true,\"day\":\"2024-03-01\",\"at\":\"2024-03-01T10:00:00Z\",\"tags\":[\"x\",\"y\"]}",
            "{\"year\":2002,\"active\":false,\"day\":\"2024-03-01\",\"at\":\"2024-03-01T10:00:00Z\",\"tags\":[]}",
            "{\"title\":\"x\",\"price\":3.0,\"day\":\"2024-03-01\",\"at\":\"2024-03-01T10:00:00Z\"}");
    assertThat(imported.notes()).contains("column embedding").contains("index");
    assertThat(Imported.read(resource("vectors-snappy.parquet")).vector(0))
        .containsExactly(0.5f, 1);
    assertThat(Imported.read(resource("vectors-brotli.parquet")).vector(0))
        .containsExactly(0.5f, 1);
    assertThatThrownBy(() -> Imported.read(write("a.parquet", "PAR1 and more")))
        .hasMessageContaining("is not a whole Parquet file");
  }

  @Test
  void aTypeThatJsonLacksIsRefused() {
    // DuckDB wrote the file; Arrow writes no intervals.
    assertThatThrownBy(() -> Imported.read(resource("interval.parquet")))
        .hasMessageContaining("column wait has values of type INTERVAL");
  }

  @Test
  void aSheetIsReadWithItsTypes() throws IOException {
    String sheet =
        "<worksheet"
            + " xmlns=\"http://schemas.openxmlformats.org/spreadsheetml/2006/main\"><sheetData><row"
            + " r=\"2\"><c r=\"A2\" t=\"inlineStr\"><is><t>Id</t></is></c><c r=\"B2\""
            + " t=\"inlineStr\"><is><t>text</t></is></c><c r=\"C2\""
            + " t=\"inlineStr\"><is><t>sku</t></is></c><c r=\"D2\""
            + " t=\"inlineStr\"><is><t>price</t></is></c><c r=\"E2\""
            + " t=\"inlineStr\"><is><t>day</t></is></c></row><row r=\"3\"><c"
            + " r=\"A3\"><v>7</v></c><c r=\"B3\" t=\"inlineStr\"><is><t>x</t></is></c><c r=\"C3\""
            + " t=\"inlineStr\"><is><t>100</t></is></c><c r=\"D3\"><v>1.5</v></c><c r=\"E3\""
            + " s=\"1\"><v>45352</v></c></row></sheetData></worksheet>";
    String start = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>";
    String main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
    String office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    String links = "http://schemas.openxmlformats.org/package/2006/relationships";
    Map<String, String> parts = new LinkedHashMap<>();
    parts.put(
        "[Content_Types].xml",
        "<Types xmlns=\"http://schemas.openxmlformats.org/package/2006/content-types\"><Default"
            + " Extension=\"xml\" ContentType=\"application/xml\"/><Override"
            + " PartName=\"/xl/workbook.xml\""
            + " ContentType=\"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml\"/><Override"
            + " PartName=\"/xl/styles.xml\""
            + " ContentType=\"application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml\"/></Types>");
    parts.put(
        "_rels/.rels",
        "<Relationships xmlns=\"%s\"><Relationship Id=\"rId1\" Type=\"%s/officeDocument\" Target=\"xl/workbook.xml\"/></Relationships>"
            .formatted(links, office));
    parts.put(
        "xl/workbook.xml",
        "<workbook xmlns=\"%s\" xmlns:r=\"%s\"><sheets><sheet name=\"Data\" sheetId=\"1\" r:id=\"rId1\"/></sheets></workbook>"
            .formatted(main, office));
    parts.put(
        "xl/_rels/workbook.xml.rels",
        "<Relationships xmlns=\"%s\"><Relationship Id=\"rId1\" Type=\"%s/worksheet\" Target=\"worksheets/sheet1.xml\"/><Relationship Id=\"rId2\" Type=\"%s/styles\" Target=\"styles.xml\"/></Relationships>"
            .formatted(links, office, office));
    parts.put(
        "xl/styles.xml",
        "<styleSheet xmlns=\"%s\"><cellXfs count=\"2\"><xf numFmtId=\"0\"/><xf numFmtId=\"14\"/></cellXfs></styleSheet>"
            .formatted(main));
    parts.put("xl/worksheets/sheet1.xml", sheet);
    Map<String, byte[]> entries = new LinkedHashMap<>();
    parts.forEach(
        (name, text) -> entries.put(name, (start + text).getBytes(StandardCharsets.UTF_8)));
    Path file = Files.write(directory.resolve("a.xlsx"), zip(entries));
    Imported imported = Imported.read(file);
    assertThat(imported.ids()).containsExactly("7");
    assertThat(imported.metadata())
        .containsExactly("{\"text\":\"x\",\"sku\":\"100\",\"price\":1.5,\"day\":\"2024-03-01\"}");
    assertThat(imported.places()).containsExactly("row 3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "a.feather | pd.read_feather('a.feather')",
        "a.pkl | pd.read_pickle('a.pkl')",
        "a.xls | save it as .xlsx",
        "a.pdf | save its texts as JSON lines",
        "a.csv.zip | unzip 'a.csv.zip'",
        "a.npy.gz | gzip -d 'a.npy.gz'",
      })
  void otherFormatsAreRefusedWithTheCommandThatConverts(String name, String advice)
      throws IOException {
    Path file = write(name, "\u0001\u0002 something");
    assertThatThrownBy(() -> ImportFormat.of(file))
        .isInstanceOf(ImportException.class)
        .hasMessageContaining(advice.replace("'a.", "'" + directory + "/a."));
  }

  @Test
  void theContentDecidesWhereTheNameDoesNot() throws IOException {
    assertThat(ImportFormat.of(write("a.txt", "\n{\"id\":1}"))).isEqualTo(ImportFormat.JSONL);
    assertThat(ImportFormat.of(write("a.txt", "id,text\n"))).isEqualTo(ImportFormat.CSV);
    assertThat(
            ImportFormat.of(
                Files.write(directory.resolve("a.csv"), npy("<f4", "(0, 2)", new byte[0]))))
        .isEqualTo(ImportFormat.NPY);
    assertThatThrownBy(() -> ImportFormat.of(write("a.bin", "\0\0\0\0\0\0")))
        .hasMessageContaining("cannot detect the format");
    Path empty = Files.createDirectory(directory.resolve("empty"));
    assertThatThrownBy(() -> Imported.read(empty))
        .hasMessageContaining("is a folder without files");
  }
}
