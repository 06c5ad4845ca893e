package io.vecraft.index.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.filter.FieldPath;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectionTest {
  private static final byte[] METADATA =
      """
      {"a":{"b":1.50,"c":[{"d":1}],"e":null},"k\\"é":"😀\\n","n":1e3,"t":["x",null,["y"],"z"],"z":true}\
      """
          .getBytes(UTF_8);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n z       | {"n":1e3,"z":true}
          a.b a.e   | {"a":{"b":1.50,"e":null}}
          a.b a     | {"a":{"b":1.50,"c":[{"d":1}],"e":null}}
          k"é t     | {"k\\"é":"😀\\n","t":["x",null,["y"],"z"]}
          a.c.d n.x | {}
          missing   | {}
          """)
  void fieldsKeepTheirPlaceAndTheirBytes(String fields, String expected) {
    List<FieldPath> paths = Stream.of(fields.split(" ")).map(FieldPath::parse).toList();

    assertThat(new String(Projection.of(paths).apply(METADATA), UTF_8)).isEqualTo(expected);
  }

  @Test
  void textsOfAnArrayKeepTheirPositions() {
    assertThat(FieldTexts.of(METADATA, FieldPath.parse("t")))
        .isEqualTo(new FieldTexts(List.of("x", "", "", "z"), true));
    assertThat(FieldTexts.of(METADATA, FieldPath.parse("k\"é")))
        .isEqualTo(new FieldTexts(List.of("😀\n"), false));
    for (String other : List.of("n", "a", "a.c.d", "missing")) {
      assertThat(FieldTexts.of(METADATA, FieldPath.parse(other)).texts()).isEmpty();
    }
    assertThat(FieldTexts.of(new byte[0], FieldPath.parse("t")).texts()).isEmpty();
  }
}
