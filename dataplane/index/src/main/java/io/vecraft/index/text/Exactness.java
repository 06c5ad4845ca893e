package io.vecraft.index.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * Decides between records that BM25 scores alike: first comes one with the words of the query in a
 * row, stop words included, then one with all their spellings.
 *
 * <p>The two lowest bits of a score hold this. So it orders lists that are merged from any shards,
 * loosens no bound of the search, and is read only for the best rows. Used by one thread.
 */
final class Exactness {
  private static final int SPELT = 1;
  private static final int IN_A_ROW = 2;

  /** Long words are rare, so most rows are decided by the first one. */
  private static final Comparator<Cursor> LONGEST_FIRST =
      (a, b) -> b.term.length() - a.term.length();

  /**
   * @param required terms without which a row can have neither bit
   */
  private record Field(
      Clause phrase, Map<String, Cursor> terms, List<Cursor> required, List<Cursor> spellings) {}

  private final TextView view;
  private final Runnable check;
  private final List<Field> fields = new ArrayList<>();

  // The segment that is being read, and what has been opened in it.
  private int segment;
  private final Map<String, TermsEnum> dictionaries = new HashMap<>();
  private final List<Cursor> opened = new ArrayList<>();

  /** It changes no score unless the query has typed words and a field with spellings. */
  Exactness(RankingQuery query, TextView view, Runnable check) {
    this.view = view;
    this.check = check;
    for (RankingQuery.Terms terms : query.fields()) {
      IndexedField field = terms.field();
      List<Piece> pieces = field.spellings() ? field.analysis().pieces(query.typed()) : List.of();
      if (!pieces.isEmpty()) {
        add(view.names(field), pieces);
      }
    }
  }

  private void add(FieldNames names, List<Piece> all) {
    List<Piece> pieces = Words.withoutPairedCharacters(all, true);
    pieces.removeIf(piece -> piece.kind() == Piece.Kind.LOOSE);
    Map<String, Cursor> terms = new HashMap<>();
    List<Cursor> required = new ArrayList<>();
    List<Cursor> spellings = new ArrayList<>();
    // Compounds and words with several stems can be in a row in several ways.
    boolean oneWay = pieces.size() > 1;
    for (Piece piece : pieces) {
      oneWay &= piece.kind() == Piece.Kind.WORD && piece.length() == 1;
      required.add(
          terms.computeIfAbsent(
              piece.term(), term -> new Cursor(names.terms(), term, PostingsEnum.PAYLOADS)));
      if (!piece.spelling().isEmpty()) {
        spellings.add(new Cursor(names.spellings(), piece.spelling(), PostingsEnum.NONE));
      }
    }
    required.sort(LONGEST_FIRST);
    spellings.sort(LONGEST_FIRST);
    fields.add(
        new Field(
            new Clause(List.of(), Clause.steps(pieces)),
            terms,
            oneWay ? required : List.of(),
            spellings));
  }

  /** A score of BM25 with room for the two bits. */
  float rounded(float score) {
    return fields.isEmpty()
        ? score
        : Float.intBitsToFloat(Float.floatToRawIntBits(score) & ~(SPELT | IN_A_ROW));
  }

  /** Sets the bits in the {@link #rounded} scores of some different rows. */
  void mark(int[] rows, float[] scores) {
    if (fields.isEmpty()) {
      return;
    }
    long[] ascending = new long[rows.length];
    Arrays.setAll(ascending, i -> (long) rows[i] << Integer.SIZE | i);
    Arrays.sort(ascending);
    segment = -1;
    for (long entry : ascending) {
      int i = (int) entry;
      if (i % TextView.ROWS_PER_CHECK == 0) {
        check.run();
      }
      scores[i] = Float.intBitsToFloat(Float.floatToRawIntBits(scores[i]) | bits(rows[i]));
    }
  }

  private int bits(int row) {
    int owner = ReaderUtil.subIndex(row, view.reader().leaves());
    if (owner != segment) {
      segment = owner;
      opened.forEach(cursor -> cursor.isOpen = false);
      opened.clear();
      dictionaries.clear();
    }
    int document = row - view.reader().leaves().get(segment).docBase;
    int best = 0;
    for (Field field : fields) {
      if (hasAll(field.required, document)) {
        best =
            Math.max(
                best,
                (isInARow(field, document) ? IN_A_ROW : 0)
                    | (hasAll(field.spellings, document) ? SPELT : 0));
      }
    }
    return best;
  }

  private static boolean hasAll(List<Cursor> terms, int document) {
    for (Cursor term : terms) {
      if (term.at(document) == null) {
        return false;
      }
    }
    return true;
  }

  private static boolean isInARow(Field field, int document) {
    return !field.phrase.steps().isEmpty()
        && field.phrase.isInOrder(
            term -> OrderQuery.places(Objects.requireNonNull(field.terms.get(term)).at(document)));
  }

  /** The postings of a term, opened on first use in each segment. */
  private final class Cursor {
    private final String field;
    private final String term;
    private final int flags;
    private @Nullable PostingsEnum postings;
    private boolean isOpen;

    Cursor(String field, String term, int flags) {
      this.field = field;
      this.term = term;
      this.flags = flags;
    }

    /** The postings, standing at the document; null if that lacks the term. */
    @Nullable PostingsEnum at(int document) {
      if (!isOpen) {
        postings = TextView.unchecked(this::open).orElse(null);
        isOpen = true;
        opened.add(this);
      }
      return OrderQuery.at(postings, document);
    }

    private Optional<PostingsEnum> open() throws IOException {
      TermsEnum dictionary = dictionaries.get(field);
      if (dictionary == null) {
        dictionary = Terms.getTerms(view.reader().leaves().get(segment).reader(), field).iterator();
        dictionaries.put(field, dictionary);
      }
      return dictionary.seekExact(new BytesRef(term))
          ? Optional.of(dictionary.postings(null, flags))
          : Optional.empty();
    }
  }
}
