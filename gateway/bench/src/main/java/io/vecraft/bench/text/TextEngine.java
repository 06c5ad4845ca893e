package io.vecraft.bench.text;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** A text index in this process, as {@link TextBench} uses it. For one thread at a time. */
interface TextEngine extends Closeable {
  /**
   * Adds or replaces a document.
   *
   * @param isNew whether the id is known not to exist, which spares Lucene a delete
   */
  void write(String id, String text, boolean isNew) throws IOException;

  /** Indexes what was written and makes it searchable. */
  void refresh() throws IOException;

  /** The best scores for the words, which it analyses itself. */
  List<Float> search(String words, int k) throws IOException;

  /** The segments that a search looks into. */
  int segments();

  /** The size of the index. */
  long bytes() throws IOException;
}
