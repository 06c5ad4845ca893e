package io.vecraft.e2e.everything.feature;

import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.Token;
import io.vecraft.index.text.Words;
import io.vecraft.proto.journal.TextField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.lucene.util.SmallFloat;

/**
 * Typos, prefixes, synonyms and exact matches as docs/reference/text-fields.md describes them, by
 * reading every record. It takes only the terms of a text from the product.
 */
final class WordsModel {
  /** No query has the member of two words. */
  static final List<List<String>> SYNONYMS =
      List.of(List.of("lamp", "green river"), List.of("carpet", "cloud", "user"));

  /** One field of one record. */
  private record Text(
      List<String> strings, List<String> terms, List<String> spellings, int words) {}

  private record Field(Analysis analysis, double weight, Map<String, Text> byId) {}

  /** What a search must answer. */
  record Expected(Map<String, String> corrections, Map<String, Double> scores) {}

  private final List<Field> fields = new ArrayList<>();

  /** The records are given by id, with the strings of each field. */
  WordsModel(Map<String, TextField> definitions, Map<String, Map<String, List<String>>> records) {
    definitions.forEach((name, definition) -> {
      Analysis analysis = Analysis.of(definition.getLanguage(), definition.getRevision());
      Map<String, Text> texts = new HashMap<>();
      records.forEach((id, record) -> texts.put(id, text(analysis, record.get(name))));
      fields.add(
          new Field(analysis, definition.getWeight() == 0 ? 1 : definition.getWeight(), texts));
    });
  }

  private static Text text(Analysis analysis, List<String> strings) {
    List<String> terms = new ArrayList<>();
    List<String> spellings = new ArrayList<>();
    int words = 0;
    for (String string : strings) {
      List<Token> tokens = analysis.tokens(string);
      tokens.forEach(token -> terms.add(token.term()));
      words += (int) tokens.stream().map(Token::position).distinct().count();
      tokens.stream()
          .map(token -> List.of(token.start(), token.end()))
          .distinct()
          .map(range -> string.substring(range.get(0), range.get(1)).toLowerCase(Locale.ROOT))
          .filter(word -> !Character.isIdeographic(word.charAt(0)))
          .forEach(word -> spellings.add(word.replace('ä', 'a').replace("-", "").replace("_", "")));
    }
    return new Text(strings, terms, spellings, words);
  }

  /** A score of BM25 whose two lowest bits say how exactly the record has the words. */
  float withExactness(String id, float score, String words) {
    if (words.length() > 256) {
      return score;
    }
    int best = 0;
    for (Field field : fields) {
      Text typed = text(field.analysis, List.of(words));
      Text own = field.byId.get(id);
      boolean inARow =
          typed.words > 1 && field.analysis.words(words, Words.Match.PHRASE).foundIn(own.strings);
      best =
          Math.max(best, (inARow ? 2 : 0) + (own.spellings.containsAll(typed.spellings) ? 1 : 0));
    }
    return Float.intBitsToFloat((Float.floatToIntBits(score) & ~3) | best);
  }

  /** Searches with typos and the {@link #SYNONYMS} for words in lower case; none is a stop word. */
  Expected search(List<String> words, boolean prefix, boolean all) {
    var expected = new Expected(new HashMap<>(), new HashMap<>());
    List<Set<String>> required = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      List<String> found = addScores(word, prefix && i == words.size() - 1, expected.scores);
      if (found.size() <= 2 && word.length() >= 4 && members(word, Analysis.DEFAULT).size() == 1) {
        correction(word, found.size())
            .ifPresent(other -> {
              expected.corrections.put(word, other);
              found.addAll(addScores(other, false, expected.scores));
            });
      }
      required.add(Set.copyOf(found));
    }
    if (all) {
      required.forEach(expected.scores.keySet()::retainAll);
    }
    return expected;
  }

  private static List<List<String>> members(String word, Analysis analysis) {
    return SYNONYMS.stream()
        .map(rule -> rule.stream().map(analysis::rankingTerms).toList())
        .filter(rule -> rule.contains(analysis.rankingTerms(word)))
        .findFirst()
        .orElse(List.of(analysis.rankingTerms(word)));
  }

  /** Returns the records that have the word, once for each field. */
  private List<String> addScores(String word, boolean prefix, Map<String, Double> scores) {
    List<String> found = new ArrayList<>();
    for (Field field : fields) {
      List<List<String>> members = members(word, field.analysis);
      Map<String, Long> frequencies = new HashMap<>();
      field.byId.forEach((id, text) -> {
        long f = prefix ? text.spellings.stream().filter(s -> s.startsWith(word)).count() : 0;
        for (List<String> member : members) {
          f +=
              member.stream()
                  .mapToInt(t -> Collections.frequency(text.terms, t))
                  .min()
                  .orElseThrow();
        }
        if (f > 0) {
          frequencies.put(id, f);
        }
      });
      var sizes =
          field.byId.values().stream()
              .mapToInt(t -> t.terms.size())
              .filter(n -> n > 0)
              .summaryStatistics();
      double idf =
          Math.log(1 + (sizes.getCount() - frequencies.size() + 0.5) / (frequencies.size() + 0.5));
      frequencies.forEach((id, f) -> {
        int length = SmallFloat.byte4ToInt(SmallFloat.intToByte4(field.byId.get(id).words));
        double half = 1.2 * (0.25 + 0.75 * length / sizes.getAverage());
        scores.merge(id, field.weight * idf * f / (f + half), Double::sum);
      });
      found.addAll(frequencies.keySet());
    }
    return found;
  }

  private Optional<String> correction(String word, int records) {
    Map<String, Long> counts =
        fields.stream()
            .flatMap(field -> field.byId.values().stream())
            .flatMap(text -> text.spellings.stream().distinct())
            .collect(Collectors.groupingBy(spelling -> spelling, Collectors.counting()));
    return counts.keySet().stream()
        .filter(other -> other.chars().allMatch(Character::isLetter))
        .filter(other -> counts.get(other) > 10L * records)
        .filter(other -> edits(word, other) <= (word.length() >= 8 ? 2 : 1))
        .min(
            Comparator.<String>comparingInt(other -> edits(word, other))
                .thenComparing(other -> -counts.get(other))
                .thenComparing(other -> other));
  }

  private static int edits(String a, String b) {
    int[][] d = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          d[i][j] = i + j;
          continue;
        }
        int replaced = d[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        d[i][j] = Math.min(replaced, 1 + Math.min(d[i - 1][j], d[i][j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
        }
      }
    }
    return d[a.length()][b.length()];
  }
}
