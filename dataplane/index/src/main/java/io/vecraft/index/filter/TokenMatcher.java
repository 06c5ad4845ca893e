package io.vecraft.index.filter;

import io.vecraft.index.filter.Tokenizer.Split;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;

/** Decides a {@link Filter.Tokens} for the texts of a record. Safe for many threads. */
final class TokenMatcher {
  private static final Pattern WORD = Pattern.compile("[\\p{IsAlphabetic}\\p{N}]++");
  private static final Pattern NOT_BLANK = Pattern.compile("\\P{IsWhite_Space}++");

  /** One character is folded to at most so many. */
  private static final int FOLDED_CHARS_MAX = 4;

  private static final int WORDS_PER_LOOK_AT_THE_CLOCK = 1_024;

  private final Filter.Words.Match match;
  private final Tokenizer rules;
  private final boolean prefixes;
  private final Set<String> stopWords;
  private final List<String> wanted;

  TokenMatcher(Filter.Tokens condition) {
    this.match = condition.match();
    this.rules = condition.tokenizer();
    this.prefixes = rules.split() == Split.PREFIX;
    this.stopWords = rules.stopWords().stream().map(this::normal).collect(Collectors.toSet());
    // A stop word may be the beginning of another word.
    this.wanted = words(condition.words(), prefixes ? Set.of() : stopWords);
  }

  /** How many words the condition has. */
  int size() {
    return wanted.size();
  }

  /**
   * Whether the texts have the words; a phrase lies within one text.
   *
   * @param progress throws to end the work
   */
  boolean foundIn(List<String> texts, Runnable progress) {
    if (wanted.isEmpty() || texts.isEmpty()) {
      return false;
    }
    progress.run();
    if (match == Filter.Words.Match.PHRASE) {
      return texts.stream().anyMatch(text -> hasPhrase(words(text, stopWords), progress));
    }
    var words = new TreeSet<String>();
    texts.forEach(text -> words.addAll(words(text, stopWords)));
    Predicate<String> found =
        word -> {
          String next = words.ceiling(word);
          return next != null && meets(next, word);
        };
    return match == Filter.Words.Match.ALL
        ? wanted.stream().allMatch(found)
        : wanted.stream().anyMatch(found);
  }

  private boolean hasPhrase(List<String> words, Runnable progress) {
    for (int start = 0; start + wanted.size() <= words.size(); start++) {
      if (start % WORDS_PER_LOOK_AT_THE_CLOCK == 0) {
        progress.run();
      }
      int met = 0;
      while (met < wanted.size() && meets(words.get(start + met), wanted.get(met))) {
        met++;
      }
      if (met == wanted.size()) {
        return true;
      }
    }
    return false;
  }

  private boolean meets(String ofRecord, String ofCondition) {
    return prefixes ? ofRecord.startsWith(ofCondition) : ofRecord.equals(ofCondition);
  }

  private List<String> words(String text, Set<String> leftOut) {
    List<String> words = new ArrayList<>();
    Matcher found = (rules.split() == Split.WHITESPACE ? NOT_BLANK : WORD).matcher(text);
    while (found.find()) {
      String word = normal(found.group());
      int length = word.codePointCount(0, word.length());
      if (length < rules.minLength() || leftOut.contains(word)) {
        continue;
      }
      if (rules.maxLength() == 0 || length <= rules.maxLength()) {
        words.add(word);
      } else if (prefixes) {
        words.add(word.substring(0, word.offsetByCodePoints(0, rules.maxLength())));
      }
    }
    return words;
  }

  private String normal(String word) {
    String folded = rules.asciiFolding() ? folded(word) : word;
    return rules.lowercase() ? folded.toLowerCase(Locale.ROOT) : folded;
  }

  private static String folded(String word) {
    char[] ascii = new char[FOLDED_CHARS_MAX * word.length()];
    int length = ASCIIFoldingFilter.foldToASCII(word.toCharArray(), 0, ascii, 0, word.length());
    return new String(ascii, 0, length);
  }
}
