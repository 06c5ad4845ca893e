package io.vecraft.program.imports;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vecraft.index.filter.FieldType;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random tables, written as people and programs write them, are read back as they were. */
class TableVariantsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LETTERS = "abcXYZ ,;|\t\"'äßéñ-.5\n";

  @TempDir Path directory;

  /** Types of columns, and how their values are made. An empty value is missing. */
  private enum Kind {
    TEXT,
    CODE,
    INTEGER,
    DECIMAL,
    BOOL,
    DECLARED_KEYWORD,
    DECLARED_INTEGER,
    DECLARED_DATETIME
  }

  /** How a table is written. */
  private record Form(
      char separator,
      boolean quoteAll,
      Charset charset,
      boolean mark,
      String lineEnd,
      String missing,
      boolean capitals,
      boolean decimalComma,
      boolean title,
      boolean index) {
    static Form random(Random random) {
      char separator = ",;\t|".charAt(random.nextInt(4));
      List<Charset> charsets =
          List.of(
              StandardCharsets.UTF_8,
              StandardCharsets.UTF_16LE,
              StandardCharsets.UTF_16BE,
              Encodings.WINDOWS_1252);
      Charset charset = charsets.get(random.nextInt(charsets.size()));
      return new Form(
          separator,
          random.nextBoolean(),
          charset,
          charset != Encodings.WINDOWS_1252 && random.nextBoolean(),
          random.nextBoolean() ? "\n" : "\r\n",
          List.of("", "NaN", "<NA>").get(random.nextInt(3)),
          random.nextBoolean(),
          separator == ';' && random.nextBoolean(),
          random.nextInt(4) == 0,
          random.nextInt(4) == 0);
    }

    String cell(String value, Kind kind) {
      String text = value.isEmpty() ? missing : value;
      if (kind == Kind.BOOL && capitals && !value.isEmpty()) {
        text = text.substring(0, 1).toUpperCase(java.util.Locale.ROOT) + text.substring(1);
      }
      if (kind == Kind.DECIMAL && decimalComma) {
        text = text.replace('.', ',');
      }
      boolean needed =
          text.indexOf(separator) >= 0 || text.indexOf('"') >= 0 || text.indexOf('\n') >= 0;
      return quoteAll || needed ? '"' + text.replace("\"", "\"\"") + '"' : text;
    }
  }

  static List<Integer> seeds() {
    return java.util.stream.IntStream.range(0, 150).boxed().toList();
  }

  private static String value(Kind kind, Random random, int row) {
    if (row > 0 && random.nextInt(6) == 0) {
      return "";
    }
    return switch (kind) {
      case TEXT -> {
        StringBuilder text = new StringBuilder("w");
        for (int i = random.nextInt(12); i > 0; i--) {
          text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        yield text.append('w').toString();
      }
      // The first one makes the column text.
      case CODE -> row == 0 ? "0" + random.nextInt(1000) : "" + random.nextInt(100_000);
      case INTEGER, DECLARED_INTEGER -> "" + (random.nextInt(20_000) - 10_000);
      // The first one shows what divides off the decimals.
      case DECIMAL ->
          row == 0 ? "0.25" : "%d.%02d".formatted(random.nextInt(5000), random.nextInt(100));
      case BOOL -> "" + random.nextBoolean();
      case DECLARED_KEYWORD -> "" + random.nextInt(1000);
      case DECLARED_DATETIME ->
          "2024-%02d-%02d".formatted(1 + random.nextInt(12), 1 + random.nextInt(28));
    };
  }

  private static void check(Kind kind, String value, JsonNode read) {
    if (value.isEmpty()) {
      assertThat(read.isMissingNode()).isTrue();
      return;
    }
    switch (kind) {
      case TEXT, CODE, DECLARED_KEYWORD -> assertThat(read.textValue()).isEqualTo(value);
      case INTEGER, DECIMAL, DECLARED_INTEGER ->
          assertThat(read.decimalValue()).isEqualByComparingTo(new BigDecimal(value));
      case BOOL -> assertThat(read.isBoolean() && read.asText().equals(value)).isTrue();
      case DECLARED_DATETIME -> assertThat(read.textValue()).isEqualTo(value + "T00:00:00Z");
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aTableIsReadBackAsItWas(int seed) throws IOException {
    Random random = new Random(seed);
    Form form = Form.random(random);
    List<Kind> kinds = new ArrayList<>();
    Map<String, FieldType> types = new HashMap<>();
    for (int column = 1 + random.nextInt(6); column > 0; column--) {
      Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
      String name = "c" + kinds.size() + "x";
      kinds.add(kind);
      switch (kind) {
        case DECLARED_KEYWORD -> types.put(name, FieldType.KEYWORD);
        case DECLARED_INTEGER -> types.put(name, FieldType.INTEGER);
        case DECLARED_DATETIME -> types.put(name, FieldType.DATETIME);
        default -> {}
      }
    }
    String separator = String.valueOf(form.separator());
    StringBuilder text = new StringBuilder(form.mark() ? "\uFEFF" : "");
    text.append(form.title() ? "Export of the shop" + form.lineEnd() + form.lineEnd() : "");
    text.append(form.index() ? separator : "").append("id").append(separator).append("text");
    for (int column = 0; column < kinds.size(); column++) {
      text.append(separator).append("c").append(column).append("x");
    }
    List<List<String>> rows = new ArrayList<>();
    for (int row = 0; row < 2 + random.nextInt(20); row++) {
      List<String> values = new ArrayList<>();
      text.append(form.lineEnd()).append(form.index() ? row + separator : "");
      text.append("id").append(row).append(separator).append("Größe");
      for (Kind kind : kinds) {
        values.add(value(kind, random, row));
        text.append(separator).append(form.cell(values.getLast(), kind));
      }
      rows.add(values);
    }
    Path file = directory.resolve("a.csv");
    Files.write(file, text.toString().getBytes(form.charset()));

    Imported imported = Imported.read(file, types);
    assertThat(imported.records()).as("%s", form).hasSize(rows.size());
    for (int row = 0; row < rows.size(); row++) {
      assertThat(imported.ids().get(row)).isEqualTo("id" + row);
      JsonNode metadata = JSON.readTree(imported.metadata().get(row));
      for (int column = 0; column < kinds.size(); column++) {
        check(kinds.get(column), rows.get(row).get(column), metadata.path("c" + column + "x"));
      }
    }
  }
}
