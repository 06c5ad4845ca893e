package io.vecraft.index.text;

import java.io.IOException;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.search.DocIdSetIterator;

/**
 * The rounded lengths of a field in a segment, one byte for each document. Each posting that is
 * scored needs one, and Lucene reads them only forwards once a row has no text.
 *
 * @param shortest the smallest of a document that has terms
 */
@SuppressWarnings("ArrayRecordComponent")
record Norms(byte[] byDocument, byte shortest) {
  static Norms read(LeafReader segment, String field) throws IOException {
    byte[] byDocument = new byte[segment.maxDoc()];
    int shortest = 0xFF;
    NumericDocValues values = segment.getNormValues(field);
    while (values.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
      byte norm = (byte) values.longValue();
      byDocument[values.docID()] = norm;
      shortest = Math.min(shortest, Byte.toUnsignedInt(norm));
    }
    return new Norms(byDocument, (byte) shortest);
  }
}
