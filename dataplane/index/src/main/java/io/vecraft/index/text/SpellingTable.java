package io.vecraft.index.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IntsRefBuilder;
import org.apache.lucene.util.LongsRef;

/**
 * The spellings of a field in one segment, by their length. Each has a signature: a bit for each of
 * its letters, and another if that is repeated. An edit removes at most one bit and adds at most
 * one, so few spellings need their distance computed. Immutable.
 */
final class SpellingTable {
  /** A larger dictionary would take too much of the heap, and an automaton is faster on it. */
  static final int WORDS_MAX = 100_000;

  /** The letters of one word after the other, in code points. */
  private record OfLength(IntsRefBuilder letters, LongsRef signatures) {}

  private final Map<Integer, OfLength> byLength = new HashMap<>();

  SpellingTable(TermsEnum dictionary) throws IOException {
    var word = new IntsRefBuilder();
    for (BytesRef term = dictionary.next(); term != null; term = dictionary.next()) {
      word.copyUTF8Bytes(term);
      OfLength words =
          byLength.computeIfAbsent(
              word.length(), _ -> new OfLength(new IntsRefBuilder(), new LongsRef()));
      for (int i = 0; i < word.length(); i++) {
        words.letters.append(word.intAt(i));
      }
      words.signatures.longs = ArrayUtil.grow(words.signatures.longs, words.signatures.length + 1);
      words.signatures.longs[words.signatures.length++] = signature(word.ints(), word.length());
    }
  }

  private static long signature(int[] word, int length) {
    long bits = 0;
    for (int i = 0; i < length; i++) {
      long bit = 1L << (word[i] & 31);
      bits |= bit | (bits & bit) << 32;
    }
    return bits;
  }

  /** The spellings within so many edits. */
  List<String> near(int[] word, int edits) {
    long own = signature(word, word.length);
    var found = new ArrayList<String>();
    for (int length = word.length - edits; length <= word.length + edits; length++) {
      OfLength words = byLength.get(length);
      for (int i = 0; words != null && i < words.signatures.length; i++) {
        long other = words.signatures.longs[i];
        if (Long.bitCount(own & ~other) <= edits
            && Long.bitCount(other & ~own) <= edits
            && isWithin(word, 0, words.letters.ints(), i * length, (i + 1) * length, edits)) {
          found.add(new String(words.letters.ints(), i * length, length));
        }
      }
    }
    return found;
  }

  /** Tries each edit at the first difference. */
  private static boolean isWithin(int[] a, int i, int[] b, int j, int end, int edits) {
    if (Math.abs(a.length - i - (end - j)) > edits) {
      return false;
    }
    for (; i < a.length && j < end && a[i] == b[j]; j++) {
      i++;
    }
    if (i == a.length || j == end) {
      return true;
    }
    boolean exchanges = i + 1 < a.length && j + 1 < end && a[i] == b[j + 1] && a[i + 1] == b[j];
    return edits > 0
        && (isWithin(a, i + 1, b, j + 1, end, edits - 1)
            || isWithin(a, i + 1, b, j, end, edits - 1)
            || isWithin(a, i, b, j + 1, end, edits - 1)
            || (exchanges && isWithin(a, i + 2, b, j + 2, end, edits - 1)));
  }
}
