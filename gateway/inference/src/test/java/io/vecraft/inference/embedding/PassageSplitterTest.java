package io.vecraft.inference.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.Deadline;
import io.vecraft.index.text.PassageSplitter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PassageSplitterTest {

  private static PassageSplitter splitter(int tokens) {
    return new HashingEmbedder(1).splitter(tokens, Deadline.afterMillis(600_000));
  }

  private static List<String> split(String text, int tokens) {
    return splitter(tokens).split(text, () -> {}).stream()
        .map(span -> text.substring(span.start(), span.end()))
        .toList();
  }

  private static List<String> assertCovers(String text, int tokens) {
    List<String> parts = split(text, tokens);
    assertThat(String.join("", parts).replaceAll("\\s", "")).isEqualTo(text.replaceAll("\\s", ""));
    assertThat(parts)
        .allMatch(part ->
            !part.isEmpty()
                && part.equals(part.strip())
                && part.getBytes(StandardCharsets.UTF_8).length <= 4 * tokens
                && !Character.isLowSurrogate(part.charAt(0)));
    return parts;
  }

  @Test
  void passagesCoverAnyTextAndFitTheModel() {
    List<String> pieces =
        List.of(
            "word",
            " ",
            "\r\n",
            "\n\n",
            "\f",
            "# ",
            ". ",
            "。",
            "😀",
            "ที่",
            "\u0301".repeat(30),
            " ".repeat(90),
            "x".repeat(70));
    var random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      assertCovers(
          random
              .ints(random.nextInt(60), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining()),
          8 + random.nextInt(24));
    }
    assertThat(assertCovers("x".repeat(1 << 20), 256)).hasSizeBetween(1_024, 2_048);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ที่", "👩‍👩‍👧", "🇩🇪", "e\u0301"})
  void noGraphemeIsCut(String grapheme) {
    assertThat(assertCovers(grapheme.repeat(200), 16))
        .allMatch(part -> part.replace(grapheme, "").isEmpty());
  }

  @Test
  void theStrongerBoundaryWinsOnEitherSide() {
    List<String> strongestFirst = List.of("\n# ", "\r\n\r\n", "\r\n", "\n    ", ". ", " ");
    String start = "a".repeat(40);
    String end = "z".repeat(40);
    for (int i = 1; i < strongestFirst.size(); i++) {
      String strong = strongestFirst.get(i - 1);
      String weak = strongestFirst.get(i);
      assertThat(split(start + strong + "m" + weak + end, 16).getFirst()).doesNotContain("m");
      assertThat(split(start + weak + "m" + strong + end, 16).getFirst())
          .contains("m")
          .doesNotContain("z");
    }
  }

  private static List<String> sentences() {
    var random = new Random(2);
    return Stream.generate(() ->
            random
                .ints(5 + random.nextInt(20), 0, 50_000)
                .mapToObj(n -> Integer.toString(n, 36))
                .collect(Collectors.joining(" ", "", ". ")))
        .limit(600)
        .toList();
  }

  @Test
  void anInsertedSentenceRenewsOnlyThePassagesNearIt() {
    List<String> before = split(String.join("", sentences()), 256);
    int edits = 30;
    long renewed = 0;
    for (int i = 0; i < edits; i++) {
      var edited = new ArrayList<>(sentences());
      edited.add(i * 10, "This sentence was not in the text when it was first split. ");
      renewed +=
          split(String.join("", edited), 256).stream()
              .filter(part -> !before.contains(part))
              .count();
    }
    assertThat(before).hasSizeGreaterThan(40);
    assertThat(renewed).isBetween((long) edits, 3L * edits);
  }

  /** Other cuts would embed every edited text whole, so they need another revision. */
  @Test
  void theFirstRevisionKeepsItsCuts() {
    assertThat(split(String.join("", sentences()), 256).stream().limit(8).map(String::length))
        .containsExactly(925, 532, 938, 832, 784, 895, 549, 569);
  }
}
