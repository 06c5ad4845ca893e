package io.vecraft.index.text;

import java.io.IOException;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/** Counts a term in some of the rows, at a cost that the smaller of both sets decides. */
final class SubsetCounts {
  private SubsetCounts() {}

  /** How many of the rows have the term. */
  static long rowsWith(TextView view, Term term, RoaringBitmap rows) throws IOException {
    long count = 0;
    PeekableIntIterator wanted = rows.getIntIterator();
    for (LeafReaderContext leaf : view.leaves()) {
      int bound = view.bound(leaf);
      wanted.advanceIfNeeded(leaf.docBase);
      if (!wanted.hasNext() || wanted.peekNext() - leaf.docBase >= bound) {
        continue;
      }
      PostingsEnum postings = leaf.reader().postings(term, PostingsEnum.NONE);
      while (postings != null && wanted.hasNext() && wanted.peekNext() - leaf.docBase < bound) {
        int document = wanted.peekNext() - leaf.docBase;
        int found = postings.docID() < document ? postings.advance(document) : postings.docID();
        if (found >= bound) {
          break;
        }
        count += found == document ? 1 : 0;
        wanted.advanceIfNeeded(leaf.docBase + Math.max(found, document + 1));
      }
    }
    return count;
  }
}
