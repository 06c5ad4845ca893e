package io.vecraft.index.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataEditTest {
  private static byte[] json(String text) {
    return MetadataJson.canonical(text.replace('\'', '"').getBytes(UTF_8), 1 << 20);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'a':1,'b':2}             | {'a':null,'c':3} | true  |        |            | {'a':null,'c':3}
          {'a':1}                   | {}               | true  |        |            | {}
          {'a':{'b':1,'c':2},'d':1} | {'b':null,'e':5} | false | a      |            | {'a':{'c':2,'e':5},'d':1}
          {'a':{'b':1},'d':1}       | {'e':null}       | true  | a      |            | {'a':{'e':null},'d':1}
          {}                        | {'x':1}          | false | a.b    |            | {'a':{'b':{'x':1}}}
          {'a':[1]}                 | {'x':1}          | false | a.b    |            | {'a':{'b':{'x':1}}}
          {'a':[1,{'y':2}]}         | {'x':1}          | false | a[1]   |            | {'a':[1,{'x':1,'y':2}]}
          {'a':[1]}                 | {'x':1}          | false | a[1]   |            | {'a':[1]}
          {'a':[1,{'y':2}]}         | {'x':1}          | false | a[]    |            | {'a':[{'x':1},{'x':1,'y':2}]}
          {'a':[[1],2]}             | {'x':1}          | false | a[][0] |            | {'a':[[{'x':1}],[]]}
          {}                        | {'x':1}          | false | a[].b  |            | {'a':[]}
          {'a':{'b':1,'c':2}}       | {}               | false |        | a.b z a.c.d | {'a':{'c':2}}
          {'a':[{'b':1,'c':2},3]}   | {}               | false |        | a[].b      | {'a':[{'c':2},3]}
          {'a':[{'b':1},{'b':2}]}   | {}               | false |        | a[1].b a[0] | {'a':[{'b':1},{}]}
          {'a':[1,2],'b':1}         | {}               | false |        | a[] b[]    | {'a':[],'b':1}
          {'a':{'b':1}}             | {'c':1}          | false | a      | a          | {'a':{'c':1}}
          {'a.b':1,'':2,'ä':1.50}   | {}               | false |        | a\\.b \\e  | {'ä':1.50}
          """)
  void aPatchChangesWhatItNames(
      String before,
      String patch,
      boolean replace,
      @Nullable String at,
      @Nullable String remove,
      String after) {
    var edit =
        new MetadataEdit(
            replace,
            Optional.ofNullable(at).map(MetadataPath::parse),
            Stream.ofNullable(remove)
                .flatMap(all -> Stream.of(all.split(" ")))
                .map(MetadataPath::parse)
                .toList());
    byte[] expected = json(after);

    assertThat(edit.apply(json(before), json(patch), 1_000).orElseThrow()).isEqualTo(expected);
    assertThat(edit.apply(json(before), json(patch), expected.length - 1)).isEmpty();
  }

  /** Replay applies the patch, so running out of memory here would stop every replica for good. */
  @Test
  void aPatchOfEachElementIsRefusedBeforeItsResultIsMade() {
    byte[] many = json("{'a':[" + "0,".repeat(100_000) + "0]}");
    var deep =
        MetadataEdit.mergeAt(MetadataPath.parse("a[]" + ("." + "k".repeat(30_000)).repeat(30)));
    var flat = MetadataEdit.mergeAt(MetadataPath.parse("a[]"));

    assertThat(deep.apply(many, json("{}"), 1 << 20)).isEmpty();
    assertThat(flat.apply(many, json("{'x':'" + "x".repeat(900_000) + "'}"), 1 << 20)).isEmpty();
  }

  @Test
  void everyPathSurvivesItsTextForm() {
    long seed = Long.getLong("vecraft.seed", 1);
    var random = new Random(seed);
    List<String> keys = List.of("", "a", ".", "[0]", "\\", "\\e", "e", "a]", "$1", "ä b");
    for (int i = 0; i < 1_000; i++) {
      var steps = new ArrayList<MetadataPath.Step>();
      for (int step = random.nextInt(5); step >= 0; step--) {
        steps.add(
            switch (steps.isEmpty() ? 0 : random.nextInt(4)) {
              case 1 -> new MetadataPath.Each();
              case 2 -> new MetadataPath.Index(random.nextInt(1_000));
              default -> new MetadataPath.Key(keys.get(random.nextInt(keys.size())));
            });
      }
      var path = new MetadataPath(steps);
      assertThat(MetadataPath.parse(path.toString())).as("seed %d", seed).isEqualTo(path);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a.",
        ".a",
        "[0]",
        "a[",
        "a[-1]",
        "a[0]b",
        "a[1234567890]",
        "a\\",
        "a\\x",
        "\\ea"
      })
  void aMalformedPathIsRefused(String text) {
    assertThatThrownBy(() -> MetadataPath.parse(text))
        .isExactlyInstanceOf(IllegalArgumentException.class);
  }
}
