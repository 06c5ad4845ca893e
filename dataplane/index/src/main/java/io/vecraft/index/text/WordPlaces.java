package io.vecraft.index.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IntroSorter;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/**
 * Where the terms of a query stand in one text. The index knows that of long texts; others are
 * analysed, with the same result. One thread reuses it for many records.
 *
 * <p>A group counts as one term. Its prefix finds the terms that begin with it, or else the longest
 * that it begins with, since a stem may be shorter than what was typed.
 */
final class WordPlaces {
  private static final int STEM_LENGTH_MIN = 3;
  private static final int PAGE = 256;

  private final Map<String, Integer> numbers = new LinkedHashMap<>();
  private final Map<String, Integer> prefixes = new LinkedHashMap<>();
  private int terms;

  /**
   * The position of each, later its offset, above the number of its term. Pages grow without
   * copies.
   */
  private final List<long[]> pages = new ArrayList<>();

  private int size;
  private @Nullable PostingsEnum reused;

  /** Adds the positions of a term in the text, or of all that begin with it. */
  private interface Finder {
    void find(String term, boolean isPrefix, int number) throws IOException;
  }

  WordPlaces(List<String> words, List<TermGroup> groups) {
    for (TermGroup group : groups) {
      int number = terms++;
      group.members().forEach(member -> member.forEach(term -> numbers.putIfAbsent(term, number)));
      if (!group.prefix().isEmpty()) {
        prefixes.put(group.prefix(), number);
      }
    }
    words.forEach(term -> numbers.computeIfAbsent(term, _ -> terms++));
  }

  int terms() {
    return terms;
  }

  Optional<Integer> number(String term) {
    return Optional.ofNullable(numbers.get(term));
  }

  int size() {
    return size;
  }

  /** In code points; they ascend. */
  int offset(int place) {
    return (int) (get(place) >>> Integer.SIZE);
  }

  int term(int place) {
    return (int) get(place);
  }

  /**
   * @param offsets stands at the document, unless that has no terms
   */
  void read(TermsEnum dictionary, int document, Optional<PostingsEnum> offsets, Runnable check)
      throws IOException {
    findAll((term, isPrefix, number) -> {
      var bytes = new BytesRef(term);
      boolean more =
          isPrefix
              ? dictionary.seekCeil(bytes) != TermsEnum.SeekStatus.END
              : dictionary.seekExact(bytes);
      for (;
          more && StringHelper.startsWith(dictionary.term(), bytes);
          more = isPrefix && dictionary.next() != null) {
        check.run();
        PostingsEnum postings = dictionary.postings(reused, PostingsEnum.POSITIONS);
        reused = postings;
        for (int left = postings.advance(document) == document ? postings.freq() : 0;
            left > 0;
            left--) {
          add(postings.nextPosition(), number);
        }
      }
    });
    for (int i = 0, position = -1, offset = 0; i < size; i++) {
      PostingsEnum next = offsets.orElseThrow();
      for (int wanted = offset(i); position < wanted; position++) {
        offset = next.nextPosition();
      }
      set(i, place(offset, term(i)));
    }
  }

  void read(Analysis analysis, String text) throws IOException {
    var positions = new TreeMap<String, List<Integer>>();
    var fields = new PlaceFields();
    Chain.Visitor offsets = fields.offsetsIn(text);
    analysis.analyse(
        terms == 0 ? "" : text,
        chain -> {
          offsets.token(chain);
          String term = chain.term().toString();
          if (numbers.containsKey(term) || !prefixes.isEmpty()) {
            positions.computeIfAbsent(term, _ -> new ArrayList<>()).add(chain.position());
          }
        });
    findAll((term, isPrefix, number) ->
        positions
            .subMap(term, true, isPrefix ? term + Character.MAX_VALUE : term, true)
            .values()
            .forEach(all -> all.forEach(position -> add(position, number))));
    for (int i = 0; i < size; i++) {
      set(i, place(fields.offset(offset(i)), term(i)));
    }
  }

  private void findAll(Finder finder) throws IOException {
    size = 0;
    for (Map.Entry<String, Integer> term : numbers.entrySet()) {
      finder.find(term.getKey(), false, term.getValue());
    }
    for (Map.Entry<String, Integer> prefix : prefixes.entrySet()) {
      int before = size;
      finder.find(prefix.getKey(), true, prefix.getValue());
      for (int length = prefix.getKey().length() - 1;
          size == before && length >= STEM_LENGTH_MIN;
          length--) {
        finder.find(prefix.getKey().substring(0, length), false, prefix.getValue());
      }
    }
    // Unlike the JDK's, this sort takes no second array for input that consists of runs.
    new IntroSorter() {
      private long pivot;

      @Override
      protected void setPivot(int i) {
        pivot = get(i);
      }

      @Override
      protected int comparePivot(int i) {
        return Long.compare(pivot, get(i));
      }

      @Override
      protected void swap(int i, int j) {
        long first = get(i);
        set(i, get(j));
        set(j, first);
      }
    }.sort(0, size);
  }

  private void add(int position, int term) {
    if (size == PAGE * pages.size()) {
      pages.add(new long[PAGE]);
    }
    set(size++, place(position, term));
  }

  private static long place(int at, int term) {
    return (long) at << Integer.SIZE | term;
  }

  private long get(int place) {
    return pages.get(place / PAGE)[place % PAGE];
  }

  private void set(int place, long value) {
    pages.get(place / PAGE)[place % PAGE] = value;
  }
}
