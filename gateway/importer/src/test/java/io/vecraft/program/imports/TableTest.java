package io.vecraft.program.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.index.filter.FieldType;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TableTest {
  @TempDir Path directory;

  private Path csv(String text) throws IOException {
    return Imported.write(directory, "a.csv", text);
  }

  /** The values of a column, as JSON, without the texts that every record needs. */
  private String column(String separator, String... cells) throws IOException {
    StringBuilder text = new StringBuilder("text" + separator + "v\n");
    for (String cell : cells) {
      text.append('t').append(separator).append(cell).append('\n');
    }
    StringBuilder values = new StringBuilder();
    for (String metadata : Imported.read(csv(text.toString())).metadata()) {
      values.append(values.isEmpty() ? "" : " ");
      values.append(
          metadata.contains("\"v\":")
              ? metadata.substring(metadata.indexOf("\"v\":") + 4, metadata.length() - 1)
              : "-");
    }
    return values.toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        // Codes stay as typed.
        "02108 10001 60601 | `\"02108\" \"10001\" \"60601\"`",
        "1E5 2E7 12 | `\"1E5\" \"2E7\" \"12\"`",
        "12e4 12 | `\"12e4\" \"12\"`",
        "1.10 1.9 4 | `\"1.10\" \"1.9\" \"4\"`",
        "1.0 1.5 2 | `\"1.0\" \"1.5\" \"2\"`",
        "12345678901234567890 1 | `\"12345678901234567890\" \"1\"`",
        "1 x | `\"1\" \"x\"`",
        // Plain numbers, as people, pandas and databases write them.
        "1 -2 0 | 1 -2 0",
        "1.50 2.25 | 1.50 2.25",
        "3.0 2.25 1e-05 | 3.0 2.25 0.00001",
        "2001.0 NaN 2003.0 | 2001.0 - 2003.0",
        "7 NULL N/A | 7 - -",
        // Truth values.
        "True False | true false",
        "TRUE NaN false | true - false",
        "true no | `\"true\" \"no\"`",
        // Missing values are no text, but a text may look like one.
        "NaN x | `- \"x\"`",
        "NA DE | `\"NA\" \"DE\"`",
      })
  void aColumnHasOneType(String cells, String values) throws IOException {
    assertThat(column(",", cells.split(" "))).isEqualTo(values);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "1,5 2 | 1.5 2",
        "1.234,5 1.000 | 1234.5 1000",
        "1.5 2 | 1.5 2",
        // Thousands or decimals: another value of the column says which, or none does.
        "1,234 1.234 | `\"1,234\" \"1.234\"`",
        "1,5 1.5 | `\"1,5\" \"1.5\"`",
      })
  void decimalCommasAreReadBetweenSemicolons(String cells, String values) throws IOException {
    assertThat(column(";", cells.split(" "))).isEqualTo(values);
  }

  @Test
  void theDeclaredTypeDecides() throws IOException {
    Path file =
        csv(
            "id,text,zip,year,stock,when\n"
                + "a,one,10001,2001.0,True,2024-03-01 10:00:00\n"
                + "b,two,60601,,0,2024-03-02\n"
                + "c,three,NaN,2003,no,2024-03-02T10:00:00.5+01:00\n");
    Map<String, FieldType> types =
        Map.of(
            "zip", FieldType.KEYWORD,
            "year", FieldType.INTEGER,
            "stock", FieldType.BOOL,
            "when", FieldType.DATETIME);
    assertThat(Imported.read(file, types).metadata())
        .containsExactly(
            "{\"text\":\"one\",\"zip\":\"10001\",\"year\":2001,\"stock\":true,\"when\":\"2024-03-01T10:00:00Z\"}",
            "{\"text\":\"two\",\"zip\":\"60601\",\"stock\":false,\"when\":\"2024-03-02T00:00:00Z\"}",
            "{\"text\":\"three\",\"year\":2003,\"stock\":false,\"when\":\"2024-03-02T10:00:00.5+01:00\"}");
  }

  @Test
  void aValueOfAnotherTypeIsRefusedBeforeTheFirstRecord() throws IOException {
    Path file = csv("text,when\none,2024-03-01\n\ntwo,01/02/2024\n");
    Map<String, FieldType> types = Map.of("when", FieldType.DATETIME);
    assertThatThrownBy(() -> Imported.survey(file, ImportOptions.defaults().withTypes(types)))
        .hasMessageContaining("a.csv: line 4: when is '01/02/2024'")
        .hasMessageContaining("2024-03-01T10:00:00Z")
        .hasMessageContaining("--date-format");
    ImportOptions usual = ImportOptions.defaults();
    ImportOptions dayFirst =
        new ImportOptions(
            usual.idField(),
            usual.vectorField(),
            usual.textField(),
            "",
            types,
            Optional.empty(),
            Optional.empty(),
            Optional.of(DateTimeFormatter.ofPattern("dd/MM/uuuu")),
            false);
    assertThat(Imported.read(file, dayFirst).metadata().get(1)).contains("2024-02-01T00:00:00Z");
  }

  @Test
  void theChosenTypesAreReported() throws IOException {
    assertThat(Imported.read(csv("text,sku,n,ok\na,7,1,true\nb,1E5,2,false\n")).notes())
        .contains("sku text (line 3 has '1E5'), n number, ok bool")
        .contains("--schema");
  }

  @Test
  void vectorsAreFoundUnderTheirUsualNames() throws IOException {
    Imported embedding = Imported.read(csv("id,text,embedding\na,x,\"[1, 2]\"\n"));
    assertThat(embedding.vector(0)).containsExactly(1, 2);
    assertThat(embedding.metadata()).containsExactly("{\"text\":\"x\"}");
    assertThat(embedding.notes()).contains("column embedding");
    Imported only = Imported.read(csv("id,minilm\na,\"[1.5 2]\"\n"));
    assertThat(only.vector(0)).containsExactly(1.5f, 2);
    Imported columns = Imported.read(csv("id,t,dim_0,dim_1\na,x,0.5,-1\n"));
    assertThat(columns.vector(0)).containsExactly(0.5f, -1);
    assertThat(columns.metadata()).containsExactly("{\"t\":\"x\"}");
    assertThat(columns.notes()).contains("dim_0 to dim_1");
    Imported numbers = Imported.read(csv("id,0,1,2\na,0.5,-1,7\n"));
    assertThat(numbers.vector(0)).containsExactly(0.5f, -1, 7);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[0.5, 1] | 0.5 1",
        "[ 0.5  1.] | 0.5 1",
        "0.5;1 | 0.5 1",
        "0,5;1,5 | 0.5 1.5",
        "{0.5,1} | 0.5 1",
        "[np.float64(0.5), np.float64(1.0)] | 0.5 1",
        "array([0.5, 1.], dtype=float32) | 0.5 1",
      })
  void vectorsAreReadAsProgramsPrintThem(String text, String numbers) {
    assertThat(Vectors.parse(text, "here")).isEqualTo(Vectors.parse(numbers, "here"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[0,1 0,2] | blanks and commas",
        "[0.1,,0.2] | number 1 of the vector is missing",
        "[0.1, 0.2, ..., 0.3] | number 2 of the vector is not a number: ...",
        "[] | the vector is empty",
      })
  void aVectorWithGapsOrMixedSeparatorsIsRefused(String text, String message) throws IOException {
    Path file = csv("id,vector\na,\"" + text + "\"\n");
    assertThatThrownBy(() -> Imported.read(file))
        .hasMessageContaining("a.csv: line 2: ")
        .hasMessageContaining(message);
  }

  @Test
  void theIndexOfPandasIsLeftOut() throws IOException {
    Imported imported = Imported.read(csv(",id,text\n0,a,one\n1,b,two\n"));
    assertThat(imported.ids()).containsExactly("a", "b");
    assertThat(imported.metadata()).containsExactly("{\"text\":\"one\"}", "{\"text\":\"two\"}");
    assertThat(imported.notes()).contains("index");
    assertThat(Imported.read(csv(",text\nx1,one\nx2,two\n")).ids()).containsExactly("x1", "x2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id;text;n\na;x, y;1\nb;z;2\n",
        "id\ttext\tn\r\na\tx, y\t1\r\nb\tz\t2\r\n",
        "id|text|n\na|x, y|1\nb|z|2",
        "ID , Text , n\na,\"x, y\",1\nb,z,2\n",
        "id, text, n\na, \"x, y\", 1\nb, z, 2\n",
        "Report of March,,\n,,\nid,text,n\na,\"x, y\",1\n\n,,\nb,z,2\n,,\n",
        "sep=;\nid;text;n\na;x, y;1\nb;z;2\n",
        "id,text,n,\na,\"x, y\",1,\nb,z,2,\n",
        "\"id\",\"text\",\"n\"\n\"a\",\"x, y\",\"1\"\n\"b\",\"z\",\"2\"\n",
      })
  void ordinaryFormsGiveTheSameRecords(String text) throws IOException {
    Imported imported = Imported.read(csv(text));
    assertThat(imported.ids()).containsExactly("a", "b");
    assertThat(imported.metadata())
        .containsExactly("{\"text\":\"x, y\",\"n\":1}", "{\"text\":\"z\",\"n\":2}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "windows-1252"})
  void otherEncodingsAreFound(String charset) throws IOException {
    String text = "id,text\na,Größe “x”\nb,Señor Müßig – 5 €\n";
    Path file = Imported.write(directory, "a.csv", text, Charset.forName(charset));
    Imported imported = Imported.read(file);
    assertThat(imported.metadata())
        .containsExactly("{\"text\":\"Größe “x”\"}", "{\"text\":\"Señor Müßig – 5 €\"}");
    assertThat(imported.notes())
        .contains("U".equals(charset.substring(0, 1)) ? "UTF-16" : "Line 2");
  }

  @ParameterizedTest
  @CsvSource({"windows-1251,Привет мир", "windows-1250,Łódź już", "x-MacRoman,Größe zählt"})
  void anEncodingThatCannotBeToldIsNotGuessed(String charset, String word) throws IOException {
    String text = "id,text\n" + "a,plain\n".repeat(700) + "b," + word + "\n";
    Path file = Imported.write(directory, "a.csv", text, Charset.forName(charset));
    assertThatThrownBy(() -> Imported.read(file))
        .hasMessageContaining("a.csv: line 702 is not UTF-8")
        .hasMessageContaining("--encoding");
    ImportOptions usual = ImportOptions.defaults();
    ImportOptions named =
        new ImportOptions(
            "id",
            "vector",
            usual.textField(),
            "",
            Map.of(),
            Optional.of(Charset.forName(charset)),
            Optional.empty(),
            Optional.empty(),
            false);
    assertThat(Imported.read(file, named).metadata().getLast()).contains(word);
  }

  @Test
  void rowsThatAreLeftOutDoNotChangeTheTypes() throws IOException {
    ImportOptions usual = ImportOptions.defaults();
    ImportOptions skipping =
        new ImportOptions(
            "id",
            "vector",
            usual.textField(),
            "",
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            true);
    Path file = csv("id,text,price\n,,EUR\na,x,1.5\nTotal,,\"1.5 EUR\"\n");
    assertThat(Imported.read(file, skipping).metadata())
        .containsExactly("{\"text\":\"x\",\"price\":1.5}");
  }

  @Test
  void linesAreCountedAsAnEditorDoes() throws IOException {
    Imported imported = Imported.read(csv("title\r\n\r\nid,text\r\na,\"x\r\ny\"\r\n\r\nb,z\r\n"));
    assertThat(imported.places()).containsExactly("line 4", "line 7");
    assertThatThrownBy(() -> Imported.read(csv("id,text\na,x\n\nb,\"y\nz\",1\n")))
        .hasMessageContaining("line 4 has 3 values for 2 columns");
  }

  @Test
  void aTableWithoutVectorsOrTextsNamesItsColumns() throws IOException {
    assertThatThrownBy(() -> Imported.read(csv("id,body\na,x\n")))
        .hasMessageContaining("line 1 names the columns id, body")
        .hasMessageContaining("--text-field");
    assertThatThrownBy(() ->
            Imported.read(
                Imported.write(directory, "b.csv", "id,text,\na,x,7\n", StandardCharsets.UTF_8)))
        .hasMessageContaining("line 2 has '7' in column 3, which has no name");
  }
}
