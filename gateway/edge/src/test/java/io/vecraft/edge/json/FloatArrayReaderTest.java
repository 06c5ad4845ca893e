package io.vecraft.edge.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compared with the parsers of the JDK and of Jackson. */
class FloatArrayReaderTest {
  private static Optional<float[]> read(String array, int max) {
    return new FloatArrayReader(array.getBytes(ISO_8859_1), 1).read(max);
  }

  @Property(tries = 50)
  void readsEmbeddingsAsClientsWriteThem(@ForAll Random random) {
    List<String> numbers =
        IntStream.range(0, 1 + random.nextInt(1_600)).mapToObj(i -> written(random)).toList();
    String separator = List.of(",", ", ", " ,\r\n\t").get(random.nextInt(3));
    float[] read = read("[" + String.join(separator, numbers) + "]", numbers.size()).orElseThrow();
    assertThat(read).hasSize(numbers.size());
    for (int i = 0; i < read.length; i++) {
      assertThat((Float) read[i]).isEqualTo(Float.valueOf(numbers.get(i)));
    }
  }

  private static String written(Random random) {
    float value = (float) (random.nextGaussian() * Math.pow(10, random.nextInt(-6, 3)));
    return switch (random.nextInt(5)) {
      case 0 -> Float.toString(value);
      case 1 -> Double.toString(value);
      case 2 -> String.format(Locale.ROOT, "%.8e", value);
      case 3 -> String.format(Locale.ROOT, "%.4f", value);
      default -> Integer.toString(random.nextInt(-128, 256));
    };
  }

  /** Rounding to a double first would take the wrong float for some of these. */
  @Property(tries = 20_000)
  void numbersHalfwayBetweenTwoFloatsAreRightOrLeftOut(@ForAll Random random) {
    float low = Float.intBitsToFloat(random.nextInt(0x7f7fffff));
    String text =
        new BigDecimal(low + Math.ulp(low) / 2.0)
            .round(new MathContext(random.nextInt(8, 22)))
            .toString();
    read("[" + text + "]", 1)
        .ifPresent(read -> assertThat(read).as(text).containsExactly(Float.parseFloat(text)));
  }

  @Property(tries = 20_000)
  void acceptsOnlyWhatJacksonReadsAlike(@ForAll Random random) throws IOException {
    String alphabet = "0001234599--+..eE,, ]/:\u00ad\u00b9\u00ff\u000e";
    String array =
        random
            .ints(random.nextInt(8), 0, alphabet.length())
            .mapToObj(i -> alphabet.substring(i, i + 1))
            .collect(Collectors.joining("", "[", random.nextInt(9) == 0 ? "" : "]"));
    Optional<float[]> read = read(array, 8);
    if (read.isPresent()) {
      try (JsonParser jackson = new JsonFactory().createParser(array.getBytes(ISO_8859_1))) {
        jackson.nextToken();
        for (Float value : read.get()) {
          jackson.nextToken();
          assertThat(value).as(array).isEqualTo(jackson.getFloatValue());
        }
        assertThat(jackson.nextToken()).as(array).isEqualTo(JsonToken.END_ARRAY);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "[1,2,3]",
        "[1,]",
        "[1",
        "[01]",
        "[1e39]",
        "[1e-45]",
        "[1e4294967297]",
        "[18446744073709551617]",
        "[0.18446744073709551617]",
      })
  void leavesOtherArraysToTheGeneralParser(String array) {
    assertThat(read(array, 2)).isEmpty();
  }
}
