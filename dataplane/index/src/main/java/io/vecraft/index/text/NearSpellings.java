package io.vecraft.index.text;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.automaton.CompiledAutomaton;
import org.apache.lucene.util.automaton.LevenshteinAutomata;

/**
 * Finds the spellings that a word may be a typo of. An edit inserts, removes or replaces a letter,
 * or exchanges two neighbours.
 */
public final class NearSpellings {
  private static final int TWO_EDITS_FROM_LETTERS = 8;

  /** Building the automaton of one edit counts as so many postings; two edits count fourfold. */
  private static final long AUTOMATON = 20_000;

  /**
   * A spelling of visible records.
   *
   * @param records that have it, summed over the fields
   */
  public record Near(String spelling, int edits, long records) {}

  private NearSpellings() {}

  /**
   * All that can win, because the best of one shard need not be the best of all.
   *
   * @param enough if so many records have a spelling within one edit, none with two can win, and
   *     the costly search for those is left out
   */
  public static List<Near> of(
      String word, long enough, List<IndexedField> fields, TextView view, VisibleRows visible) {
    var automata = new LevenshteinAutomata(word, /* withTranspositions= */ true);
    int editsMax = word.codePointCount(0, word.length()) >= TWO_EDITS_FROM_LETTERS ? 2 : 1;
    Map<String, Near> found = new TreeMap<>();
    for (int edits = 1; edits <= editsMax; edits++) {
      visible.spend().accept(AUTOMATON * edits * edits);
      var near = new CompiledAutomaton(automata.toAutomaton(edits), true, false);
      Map<String, Long> counts = TextView.unchecked(() -> count(near, fields, view, visible));
      for (Map.Entry<String, Long> count : counts.entrySet()) {
        if (count.getValue() > 0 && !count.getKey().equals(word)) {
          found.putIfAbsent(count.getKey(), new Near(count.getKey(), edits, count.getValue()));
        }
      }
      if (found.values().stream().anyMatch(spelling -> spelling.records >= enough)) {
        break;
      }
    }
    return List.copyOf(found.values());
  }

  private static Map<String, Long> count(
      CompiledAutomaton near, List<IndexedField> fields, TextView view, VisibleRows visible)
      throws IOException {
    Map<String, Long> counts = new TreeMap<>();
    for (LeafReaderContext leaf : view.leaves()) {
      for (IndexedField field : fields) {
        Terms spellings = leaf.reader().terms(view.names(field).spellings());
        // The automaton visits each spelling once at most.
        visible.spend().accept(spellings == null ? 0 : spellings.size());
        TermsEnum dictionary = spellings == null ? TermsEnum.EMPTY : near.getTermsEnum(spellings);
        for (BytesRef term = dictionary.next(); term != null; term = dictionary.next()) {
          String spelling = term.utf8ToString();
          if (QueryWords.hasOnlyLetters(spelling)) {
            visible.spendOn(dictionary);
            WantedRows rows = visible.candidates(visible.open(dictionary, null), leaf);
            counts.merge(spelling, count(rows, view.bound(leaf), visible.test()), Long::sum);
          }
        }
      }
    }
    return counts;
  }

  private static long count(WantedRows rows, int bound, IntPredicate visible) throws IOException {
    long count = 0;
    for (int document = rows.from(0); document < bound; document = rows.from(document + 1)) {
      count += visible.test(rows.firstRow() + document) ? 1 : 0;
    }
    return count;
  }
}
