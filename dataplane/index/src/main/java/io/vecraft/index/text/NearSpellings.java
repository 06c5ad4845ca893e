package io.vecraft.index.text;

import java.io.IOException;
import java.util.HashMap;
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

    int editsMax = word.codePointCount(0, word.length()) >= TWO_EDITS_FROM_LETTERS ? 2 : 1;
    Map<String, Near> found = new TreeMap<>();
    for (int edits = 1; edits <= editsMax; edits++) {
      int most = edits;
      Map<String, Long> counts = TextView.unchecked(() -> count(word, most, fields, view, visible));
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
      String word, int edits, List<IndexedField> fields, TextView view, VisibleRows visible)
      throws IOException {
    Map<String, Long> counts = new HashMap<>();
    int[] letters = word.codePoints().toArray();
    CompiledAutomaton automaton = null;
    for (LeafReaderContext leaf : view.leaves()) {
      for (IndexedField field : fields) {
        String name = view.names(field).spellings();
        Terms spellings = Terms.getTerms(leaf.reader(), name);
        long size = spellings.size();
        if (size > SpellingTable.WORDS_MAX) {
          // The automaton visits each spelling once at most.
          visible.spend().accept(size + AUTOMATON * edits * edits);
          if (automaton == null) {
            automaton =
                new CompiledAutomaton(
                    new LevenshteinAutomata(word, /* withTranspositions= */ true)
                        .toAutomaton(edits),
                    true,
                    false);
          }
          for (TermsEnum near = automaton.getTermsEnum(spellings); near.next() != null; ) {
            add(near, leaf, view, visible, counts);
          }
        } else if (size > 0) {
          visible.spend().accept(size / 4);
          TermsEnum dictionary = null;
          for (String near :
              view.cache()
                  .spellings(
                      leaf.reader(), name, () -> visible.spend().accept(VisibleRows.OPENING * size))
                  .near(letters, edits)) {
            dictionary = dictionary == null ? spellings.iterator() : dictionary;
            if (dictionary.seekExact(new BytesRef(near))) {
              add(dictionary, leaf, view, visible, counts);
            }
          }
        }
      }
    }
    return counts;
  }

  private static void add(
      TermsEnum dictionary,
      LeafReaderContext leaf,
      TextView view,
      VisibleRows visible,
      Map<String, Long> counts)
      throws IOException {
    String spelling = dictionary.term().utf8ToString();
    if (QueryWords.hasOnlyLetters(spelling)) {
      visible.spendOn(dictionary);
      boolean allCount =
          visible.test().equals(VisibleRows.EVERY)
              && visible.among().isEmpty()
              && view.bound(leaf) == leaf.reader().maxDoc();
      counts.merge(
          spelling,
          allCount
              ? dictionary.docFreq()
              : count(
                  visible.candidates(visible.open(dictionary, null), leaf),
                  view.bound(leaf),
                  visible.test()),
          Long::sum);
    }
  }

  private static long count(WantedRows rows, int bound, IntPredicate visible) throws IOException {
    long count = 0;
    for (int document = rows.from(0); document < bound; document = rows.from(document + 1)) {
      count += visible.test(rows.firstRow() + document) ? 1 : 0;
    }
    return count;
  }
}
