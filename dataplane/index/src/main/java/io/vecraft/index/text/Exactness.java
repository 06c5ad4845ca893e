package io.vecraft.index.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.Term;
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

  private record Field(FieldNames names, Clause phrase, List<Term> spellings) {}

  private final TextView view;
  private final Runnable check;
  private final List<Field> fields = new ArrayList<>();

  // The segment that is being read, and its postings that have been opened.
  private int segment;
  private final Map<Term, Optional<PostingsEnum>> opened = new HashMap<>();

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
    List<Term> spellings = new ArrayList<>();
    for (Piece piece : pieces) {
      if (!piece.spelling().isEmpty()) {
        spellings.add(new Term(names.spellings(), piece.spelling()));
      }
    }
    // Long words are rare, so most rows are decided by the first one.
    spellings.sort((a, b) -> b.bytes().length - a.bytes().length);
    fields.add(new Field(names, Clause.inOrder(pieces), spellings));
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
      opened.clear();
    }
    int best = 0;
    for (Field field : fields) {
      best =
          Math.max(best, (isInARow(field, row) ? IN_A_ROW : 0) | (isSpelt(field, row) ? SPELT : 0));
    }
    return best;
  }

  private boolean isSpelt(Field field, int row) {
    for (Term spelling : field.spellings) {
      if (at(row, spelling, PostingsEnum.NONE) == null) {
        return false;
      }
    }
    return true;
  }

  private boolean isInARow(Field field, int row) {
    return !field.phrase.steps().isEmpty()
        && field.phrase.isInOrder(term ->
            OrderQuery.places(at(row, new Term(field.names.terms(), term), PostingsEnum.PAYLOADS)));
  }

  /** The postings of a term, standing at the row; null if that lacks the term. */
  private @Nullable PostingsEnum at(int row, Term term, int flags) {
    LeafReaderContext leaf = view.reader().leaves().get(segment);
    Optional<PostingsEnum> postings =
        opened.computeIfAbsent(
            term,
            _ ->
                TextView.unchecked(() -> Optional.ofNullable(leaf.reader().postings(term, flags))));
    return OrderQuery.at(postings.orElse(null), row - leaf.docBase);
  }
}
