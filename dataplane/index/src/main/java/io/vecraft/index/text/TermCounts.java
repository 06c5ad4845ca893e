package io.vecraft.index.text;

import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BytesRef;

/** Counts in the rows below a bound. */
final class TermCounts {
  private TermCounts() {}

  /** The running sums of a field after the rows below {@code end}, without frequencies. */
  static FieldStatistics sums(IndexReader reader, FieldNames names, int end) throws IOException {
    if (end == 0) {
      return FieldStatistics.EMPTY;
    }
    LeafReaderContext leaf = reader.leaves().get(ReaderUtil.subIndex(end - 1, reader.leaves()));
    int last = end - 1 - leaf.docBase;
    return new FieldStatistics(
        value(DocValues.getNumeric(leaf.reader(), names.documents()), last),
        value(DocValues.getNumeric(leaf.reader(), names.tokens()), last),
        List.of());
  }

  static long value(NumericDocValues values, int document) throws IOException {
    return values.advanceExact(document) ? values.longValue() : 0;
  }

  /** Learns where the terms are, which a search would look up again. */
  interface Finder {
    /** The dictionary of the segment stands at the term with this index. */
    void found(LeafReaderContext leaf, int term, TermsEnum dictionary) throws IOException;
  }

  /** For each term, the rows below {@code end} that have it in a field. */
  static long[] rowsWith(
      IndexReader reader, String field, List<BytesRef> terms, int end, Finder finder)
      throws IOException {
    long[] counts = new long[terms.size()];
    for (LeafReaderContext leaf : reader.leaves()) {
      Terms dictionary = leaf.docBase < end ? leaf.reader().terms(field) : null;
      if (dictionary == null) {
        continue;
      }
      TermsEnum found = dictionary.iterator();
      for (int i = 0; i < counts.length; i++) {
        if (found.seekExact(terms.get(i))) {
          finder.found(leaf, i, found);
          counts[i] += below(found, end - leaf.docBase, leaf.reader().maxDoc());
        }
      }
    }
    return counts;
  }

  /** Only a segment that the bound cuts is walked, on its shorter side. */
  private static int below(TermsEnum term, int bound, int size) throws IOException {
    if (bound >= size) {
      return term.docFreq();
    }
    PostingsEnum postings = term.postings(null, PostingsEnum.NONE);
    return bound < size / 2
        ? count(postings, 0, bound)
        : term.docFreq() - count(postings, bound, size);
  }

  private static int count(DocIdSetIterator documents, int from, int to) throws IOException {
    int count = 0;
    for (int document = documents.advance(from); document < to; document = documents.nextDoc()) {
      count++;
    }
    return count;
  }
}
