package io.vecraft.index.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stored indexes have the terms here, so they must never change. */
class AnalysisTest {
  private static final Analysis ENGLISH = Analysis.of("", 1);

  @Test
  void stemsWordsAndKeepsStopWords() {
    assertThat(terms("The runner's shoes aren’t running"))
        .isEqualTo("the@0 runner@1 shoe@2 aren't@3 aren@3 t@4 run@5");
  }

  @Test
  void identifiersGiveTheirWholeAndTheirParts() {
    assertThat(terms("parseHttpRequest snake_case"))
        .isEqualTo("parsehttprequest@0 pars@0 http@1 request@2 snake_cas@3 snake@3 case@4");
    assertThat(terms("54-OR323014 __init__"))
        .isEqualTo("54@0 or323014@1 or@1 323014@2 __init__@3 init@3");
  }

  @Test
  void scriptsWithoutSpacesGiveCharactersAndPairs() {
    assertThat(terms("東京都 한국")).isEqualTo("東@0 東京@0 京@1 京都@1 都@2 한@3 한국@3 국@4");
    assertThat(terms("ไทย")).isEqualTo("ไ@0 ไท@0 ท@1 ทย@1 ย@2");
  }

  @Test
  void whatLooksTheSameHasTheSameTerms() {
    assertThat(terms("Café cafe\u0301 ﬁne Ｗｉｄｅ hy\u00adphen ٤٢ ｶﾞｽ ❤️"))
        .isEqualTo(terms("cafe cafe fine wide hyphen 42 ガス ❤"));
  }

  @Test
  void offsetsAreThoseOfTheOriginalText() {
    String text = "🍕 Cafés getUser";
    assertThat(ENGLISH.tokens(text))
        .extracting(token -> text.substring(token.start(), token.end()))
        .containsExactly("🍕", "Cafés", "getUser", "get", "User");
  }

  @Test
  void aHugeWordIsCutIntoPieces() {
    List<Token> tokens = ENGLISH.tokens("x".repeat(1 << 20) + " end");
    assertThat(tokens).allMatch(token -> token.term().length() <= 255);
    assertThat(tokens.getLast().term()).isEqualTo("end");
    for (String language : List.of("english", "thai")) {
      assertThat(Analysis.of(language, 1).tokens("ﷺ".repeat(5_000)))
          .allMatch(token -> token.term().getBytes(UTF_8).length < 32_766);
    }
  }

  @Test
  void rankingDropsStopWordsUnlessNothingElseRemains() {
    assertThat(ENGLISH.rankingTerms("What doesn't a willing dog do, dog?"))
        .containsExactly("will", "dog", "dog");
    assertThat(ENGLISH.rankingTerms("to be or not")).containsExactly("to", "be", "or", "not");
    assertThat(ENGLISH.rankingTerms("the WHO report")).containsExactly("who", "report");
    assertThat(ENGLISH.rankingTerms(" ?! ")).isEmpty();
    assertThat(Analysis.of("german", 1).rankingTerms("die Häuser")).containsExactly("haus");
    assertThat(Analysis.of("none", 1).rankingTerms("The Shoes")).containsExactly("the", "shoes");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void everyLanguageKeepsItsTerms(int revision) throws IOException {
    List<String> covered = new ArrayList<>();
    try (InputStream in = AnalysisTest.class.getResourceAsStream("revision-" + revision + ".tsv")) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        String[] cells = line.split("\t", -1);
        covered.add(cells[0]);
        assertThat(String.join(" ", Analysis.of(cells[0], revision).rankingTerms(cells[1])))
            .as(cells[0])
            .isEqualTo(cells[2]);
      }
    }
    assertThat(covered).isEqualTo(Analysis.languages());
  }

  @Test
  void theDocsHaveTheRealTermsAndLanguages() throws IOException {
    String page = Files.readString(Path.of("../../docs/reference/text-fields.md"));
    assertThat(Analysis.languages()).allMatch(language -> page.contains("`" + language + "`"));
    String section = page.substring(page.indexOf("## Terms"), page.indexOf("## Languages"));
    List<String> examples = section.lines().filter(line -> line.endsWith("` |")).toList();
    assertThat(examples).isNotEmpty();
    for (String example : examples) {
      String[] cells = example.replace("`", "").split("\\|", -1);
      assertThat(Analysis.DEFAULT.tokens(cells[2]))
          .extracting(Token::term)
          .containsExactly(cells[3].strip().split(" ", -1));
    }
  }

  @Test
  void refusesWhatItDoesNotHave() {
    assertThatThrownBy(() -> Analysis.of("klingon", 1))
        .hasMessageStartingWith("language 'klingon' is not one of arabic, armenian,");
    assertThatThrownBy(() -> Analysis.of("", Analysis.REVISION + 1))
        .hasMessageContaining("needs a newer server");
  }

  private static String terms(String text) {
    return ENGLISH.tokens(text).stream()
        .map(t -> t.term() + "@" + t.position())
        .collect(joining(" "));
  }
}
