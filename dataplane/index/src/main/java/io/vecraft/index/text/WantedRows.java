package io.vecraft.index.text;

import java.io.IOException;
import org.apache.lucene.search.DocIdSetIterator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;

/** The documents of a segment that have the required words and are among some rows. */
record WantedRows(
    @Nullable DocIdSetIterator required, @Nullable PeekableIntIterator rows, int firstRow) {

  boolean isAll() {
    return required == null && rows == null;
  }

  /** The first one from {@code target} on; targets ascend. */
  int from(int target) throws IOException {
    int document = target;
    while (true) {
      if (rows != null) {
        rows.advanceIfNeeded(firstRow + document);
        if (!rows.hasNext()) {
          return DocIdSetIterator.NO_MORE_DOCS;
        }
        document = rows.peekNext() - firstRow;
      }
      if (required == null) {
        return document;
      }
      int found = required.docID() < document ? required.advance(document) : required.docID();
      if (found == document || found == DocIdSetIterator.NO_MORE_DOCS) {
        return found;
      }
      document = found;
    }
  }
}
