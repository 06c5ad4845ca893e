package io.vecraft.index.text;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.metadata.FieldTexts;
import io.vecraft.index.metadata.StoredJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.jspecify.annotations.Nullable;

/**
 * Scores the passages of one text after another by a query's words, and marks these. For one
 * thread.
 */
public final class PassageWords {
  private static final double K1 = 1.2;
  private static final double B = 0.75;

  private final Analysis analysis;
  private final Highlighter highlighter;
  private final boolean hasGroups;
  private final TextOutline outline = new TextOutline();
  private final WordPlaces places;
  private final Map<String, List<Integer>> marked = new HashMap<>();
  private final Map<LeafReaderContext, Map<String, Cursor>> cursors = new IdentityHashMap<>(2);

  /** The terms that the title of the record has. */
  private final BitSet inTitle = new BitSet();

  /** A correction stands in for a word that no record has. */
  private final int corrections;

  /** The text of the record while its places are unknown. */
  private Optional<String> unanalysed = Optional.empty();

  private static final class Cursor {
    final TermsEnum terms;
    @Nullable PostingsEnum postings;

    Cursor(TermsEnum terms) {
      this.terms = terms;
    }

    /** The one term of a {@link PlaceFields} field at a document. */
    Optional<PostingsEnum> at(int document) throws IOException {
      if (!terms.seekExact(PlaceFields.TERM)) {
        return Optional.empty();
      }
      postings = terms.postings(postings, PostingsEnum.PAYLOADS);
      return postings.advance(document) == document ? Optional.of(postings) : Optional.empty();
    }
  }

  private interface Frequencies {
    void visit(int passage, int term, int count);
  }

  public PassageWords(Analysis analysis, List<String> queries, List<TermGroup> groups) {
    this.analysis = analysis;
    this.highlighter = new Highlighter(analysis, queries, groups, 1, Integer.MAX_VALUE);
    this.corrections = Math.max(0, queries.size() - 1);
    this.hasGroups = !groups.isEmpty();
    this.places =
        new WordPlaces(
            queries.stream().flatMap(query -> analysis.rankingTerms(query).stream()).toList(),
            groups);
  }

  /** Whether the index may have the places of a record with metadata of this size. */
  public static boolean mayBeIndexed(int bytes) {
    return bytes > PlaceFields.LENGTH_MIN;
  }

  /** Moves to a row by the index; false if that has no places of it. */
  public boolean moveTo(
      TextView view, IndexedField field, int row, StoredJson metadata, Runnable check) {
    List<LeafReaderContext> leaves = view.reader().leaves();
    LeafReaderContext leaf = leaves.get(ReaderUtil.subIndex(row, leaves));
    int document = row - leaf.docBase;
    return TextView.unchecked(() -> {
      Optional<PostingsEnum> entries = cursor(leaf, PlaceFields.OUTLINE).at(document);
      if (entries.isEmpty()) {
        entries = cursor(leaf, PlaceFields.EARLIER_OUTLINE).at(document);
      }
      if (entries.isPresent()) {
        if (!outline.read(entries.get())) {
          outline.read(metadata.bytes(0, metadata.length()), check);
        }
        places.read(
            cursor(leaf, view.names(field).terms()).terms,
            document,
            cursor(leaf, PlaceFields.OFFSETS).at(document),
            check);
        unanalysed = Optional.empty();
      }
      return entries.isPresent();
    });
  }

  /** Moves to a record by reading its whole text. */
  public void moveTo(byte[] metadata, Runnable check) {
    unanalysed = Optional.of(outline.read(metadata, check));
  }

  private Cursor cursor(LeafReaderContext leaf, String field) {
    return cursors
        .computeIfAbsent(leaf, _ -> new HashMap<>())
        .computeIfAbsent(
            field,
            _ ->
                new Cursor(
                    TextView.unchecked(() -> Terms.getTerms(leaf.reader(), field).iterator())));
  }

  public TextOutline outline() {
    return outline;
  }

  /** Lets the words of these fields of the record count for each of its passages. */
  public void readTitle(StoredJson metadata, List<FieldPath> fields) {
    inTitle.clear();
    if (!fields.isEmpty() && places.terms() > 0) {
      byte[] rest = outline.withoutText(metadata);
      for (FieldPath field : fields) {
        for (String title : FieldTexts.of(rest, field).texts()) {
          analysis.analyse(
              title, chain -> places.number(chain.term().toString()).ifPresent(inTitle::set));
        }
      }
    }
  }

  /** The passages that have all words of the query, together with the title. */
  public BitSet withAllWords(Spans passages) {
    analyse();
    int[] counts = new int[passages.count()];
    forEach(passages, (passage, term, _) -> counts[passage] += inTitle.get(term) ? 0 : 1);
    int needed = Math.max(1, places.terms() - corrections) - inTitle.cardinality();
    var found = new BitSet();
    for (int i = 0; i < counts.length; i++) {
      found.set(i, counts[i] >= needed);
    }
    return found;
  }

  private void analyse() {
    if (unanalysed.isPresent()) {
      try {
        places.read(analysis, unanalysed.get());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      unanalysed = Optional.empty();
    }
  }

  /** BM25 among the passages of the text, so a word that all of it is about counts little. */
  public void score(Spans passages, float[] scores) {
    int count = passages.count();
    Arrays.fill(scores, 0, count, 0);
    if (count < 2) {
      return;
    }
    analyse();
    double[] weights = new double[places.terms()];
    forEach(passages, (_, term, _) -> weights[term]++);
    inTitle.stream().forEach(term -> weights[term] = count);
    Arrays.setAll(
        weights, term -> Math.log(1 + (count - weights[term] + 0.5) / (weights[term] + 0.5)));
    double average = (double) passages.end(count - 1) / count;
    forEach(
        passages,
        (i, term, frequency) ->
            scores[i] +=
                (float)
                    (weights[term]
                        * frequency
                        / (frequency
                            + K1 * (1 - B + B * (passages.end(i) - passages.start(i)) / average))));
  }

  private void forEach(Spans passages, Frequencies visitor) {
    int[] counts = new int[places.terms()];
    for (int passage = 0, next = 0; passage < passages.count(); passage++) {
      int first = next;
      for (int end = passages.end(passage);
          next < places.size() && places.offset(next) < end;
          next++) {
        counts[places.term(next)]++;
      }
      for (int i = first; i < next; i++) {
        int term = places.term(i);
        if (counts[term] > 0) {
          visitor.visit(passage, term, counts[term]);
          counts[term] = 0;
        }
      }
    }
  }

  /** The start and the end of each of the words in the passage at an offset, in code points. */
  public List<Integer> ranges(String passage, int start) {
    if (places.terms() == 0) {
      return List.of();
    }
    if (hasGroups || unanalysed.isPresent()) {
      return highlighter.ranges(passage);
    }
    // Only the words at the known places are analysed. A number keeps its neighbours, such as its
    // unit.
    var ranges = new ArrayList<Integer>();
    int length = passage.codePointCount(0, passage.length());
    for (int i = 0, to = 0; i < places.size() && places.offset(i) - start < length; i++) {
      int offset = places.offset(i) - start;
      int at =
          offset < 0 || length == passage.length() ? offset : passage.offsetByCodePoints(0, offset);
      if (at >= to) {
        int from = at;
        while (from > 0 && !separates(passage, from - 1)) {
          from--;
        }
        to = at + 1;
        while (to < passage.length() && !separates(passage, to)) {
          to++;
        }
        int shift = offset - passage.codePointCount(from, at);
        for (int inWord :
            marked.computeIfAbsent(passage.substring(from, to), highlighter::ranges)) {
          ranges.add(shift + inWord);
        }
      }
    }
    return ranges;
  }

  private static boolean separates(String text, int at) {
    return text.charAt(at) == ' ' && at > 0 && Character.isLetter(text.charAt(at - 1));
  }
}
