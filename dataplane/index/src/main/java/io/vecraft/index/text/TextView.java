package io.vecraft.index.text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.Terms;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.Weight;
import org.roaringbitmap.RoaringBitmap;
import org.roaringbitmap.RoaringBitmapWriter;

/**
 * The rows of a text index below a bound, which stands for a timestamp. Used by one thread.
 *
 * <p>Long work runs its {@code check} now and then, which may throw to end it.
 */
public final class TextView implements AutoCloseable {
  /** A power of two. */
  static final int ROWS_PER_CHECK = 1024;

  static {
    // The coordinator limits the terms of a query; each of them may be in several fields.
    IndexSearcher.setMaxClauseCount(Integer.MAX_VALUE);
  }

  private final List<IndexedField> fields;
  private final DirectoryReader reader;
  private final SegmentCache cache;
  private final int end;

  TextView(List<IndexedField> fields, DirectoryReader reader, SegmentCache cache, int end) {
    this.fields = fields;
    this.reader = reader;
    this.cache = cache;
    this.end = end;
  }

  /**
   * What the memory of an index depends on besides its rows.
   *
   * @param terms the distinct terms of each segment and field, summed
   */
  public record Size(int segments, long terms) {}

  /** The size of the segments that have rows of this view. */
  public Size size() {
    long terms = 0;
    for (LeafReaderContext leaf : leaves()) {
      for (FieldInfo field : leaf.reader().getFieldInfos()) {
        terms += unchecked(() -> Terms.getTerms(leaf.reader(), field.name).size());
      }
    }
    return new Size(leaves().size(), terms);
  }

  /** Looks up the terms of a query; valid while this is open. */
  public TextSearch search(RankingQuery query, Runnable check) {
    return search(query, () -> VisibleRows.ALL, check);
  }

  /** The same for a query with groups, whose postings it merges. */
  public TextSearch search(RankingQuery query, Supplier<VisibleRows> visible, Runnable check) {
    return unchecked(() -> new TextSearch(this, query, visible, check));
  }

  /**
   * The rows whose field matches as {@link Words#foundIn} says, those of ended versions too.
   *
   * @param words analysed as the field is
   */
  public RoaringBitmap rows(IndexedField field, Words words, Runnable check) {
    return unchecked(() -> rows(WordQueries.of(names(field).terms(), words, check), check));
  }

  RoaringBitmap rows(Query query, Runnable check) throws IOException {
    Weight weight = matching(query);
    RoaringBitmapWriter<RoaringBitmap> rows = RoaringBitmapWriter.writer().get();
    int seen = 0;
    for (LeafReaderContext leaf : leaves()) {
      DocIdSetIterator documents = documents(weight, leaf);
      for (int found = documents.nextDoc(); found < bound(leaf); found = documents.nextDoc()) {
        if (++seen % ROWS_PER_CHECK == 0) {
          check.run();
        }
        rows.add(leaf.docBase + found);
      }
    }
    return rows.get();
  }

  Weight matching(Query query) throws IOException {
    var searcher = new IndexSearcher(reader);
    searcher.setQueryCache(null);
    return searcher.createWeight(searcher.rewrite(query), ScoreMode.COMPLETE_NO_SCORES, 1);
  }

  static DocIdSetIterator documents(Weight weight, LeafReaderContext leaf) throws IOException {
    Scorer scorer = weight.scorer(leaf);
    return scorer == null ? DocIdSetIterator.empty() : scorer.iterator();
  }

  FieldNames names(IndexedField field) {
    int slot = fields.indexOf(field);
    if (slot < 0) {
      throw new IllegalArgumentException("field " + field + " is not one of " + fields);
    }
    return FieldNames.of(slot);
  }

  DirectoryReader reader() {
    return reader;
  }

  Norms norms(LeafReaderContext leaf, FieldNames names) {
    return cache.norms(leaf.reader(), names.terms());
  }

  SegmentCache cache() {
    return cache;
  }

  int end() {
    return end;
  }

  /** The segments that have rows below the bound. */
  List<LeafReaderContext> leaves() {
    List<LeafReaderContext> leaves = new ArrayList<>(reader.leaves());
    leaves.removeIf(leaf -> leaf.docBase >= end);
    return leaves;
  }

  /** The documents of a segment below this number belong to the view. */
  int bound(LeafReaderContext leaf) {
    return Math.min(leaf.reader().maxDoc(), end - leaf.docBase);
  }

  @Override
  public void close() {
    try {
      reader.decRef();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lucene declares failures of files, which are memory here. */
  interface Reading<T> {
    T get() throws IOException;
  }

  static <T> T unchecked(Reading<T> reading) {
    try {
      return reading.get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
