package io.vecraft.index.text;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.apache.lucene.search.DocAndFloatFeatureBuffer;
import org.apache.lucene.search.DocIdSetIterator;

/**
 * Finds the documents of a segment that reach the cut, by the MaxScore method. Lucene's scorers do
 * the same, but setting them up costs more than searching a small segment, and writes leave many.
 *
 * <ol>
 *   <li>The weakest terms whose best scores together stay below the cut <i>follow</i>; the others
 *       <i>lead</i>. A document without a leading term cannot enter.
 *   <li>The leading terms are scored in a window of documents, which gives the candidates.
 *   <li>Each following term, the strongest first, adds its score to the candidates that can still
 *       reach the cut.
 *   <li>A long text that still reaches it is scored by its {@link BestWindow}.
 * </ol>
 *
 * <p>Its buffers are reused for all segments and by later searches, by one thread at a time.
 */
final class SegmentScorer {
  private static final int WINDOW = 4_096;
  private static final int IDLE_MAX = 16;

  /** A pool rather than thread locals, because most callers are short-lived virtual threads. */
  private static final BlockingQueue<SegmentScorer> IDLE = new ArrayBlockingQueue<>(IDLE_MAX);

  private static final Comparator<TermCursor> WEAKEST_FIRST =
      (a, b) -> Float.compare(a.scoreMax(), b.scoreMax());

  private final DocAndFloatFeatureBuffer block = new DocAndFloatFeatureBuffer();

  // By the place of a document in the window. All are zero between two windows.
  private final double[] sums = new double[WINDOW];
  private final long[] matched = new long[WINDOW / Long.SIZE];

  // The candidates, by ascending document.
  private final int[] documents = new int[WINDOW];
  private final double[] scores = new double[WINDOW];
  private int candidates;

  private SegmentScorer() {}

  static SegmentScorer take() {
    SegmentScorer idle = IDLE.poll();
    return idle == null ? new SegmentScorer() : idle;
  }

  /** Not after an exception, which may have left sums behind. */
  void giveBack() {
    var unused = IDLE.offer(this);
  }

  /**
   * Offers the wanted documents below {@code end} that may be among the best.
   *
   * @param terms sorted here
   */
  void score(
      List<TermCursor> terms,
      List<BestWindow> longTexts,
      WantedRows wanted,
      int end,
      BestRows best,
      Runnable check)
      throws IOException {
    terms.sort(WEAKEST_FIRST);
    // The most that the terms before each index add to a score.
    double[] weaker = new double[terms.size() + 1];
    for (int i = 0; i < terms.size(); i++) {
      weaker[i + 1] = weaker[i] + terms.get(i).scoreMax();
    }
    int following = 0;
    for (int from = 0; from < end; ) {
      // A sum just below the cut may still be rounded up to it.
      double needed = Math.nextDown(best.cut());
      while (following < terms.size() && weaker[following + 1] < needed) {
        following++;
      }
      List<TermCursor> leading = terms.subList(following, terms.size());
      int first = first(leading, from);
      from = first < end ? wanted.from(first) : end;
      check.run();
      if (from != first || from >= end) {
        continue;
      }
      double ofLeading = needed - weaker[following];
      from =
          leading.size() == 1
              ? gatherBlock(leading.getFirst(), end, ofLeading, best)
              : gatherWindow(leading, from, from + Math.min(WINDOW, end - from), ofLeading, best);
      if (!wanted.isAll()) {
        keep(wanted);
      }
      for (int i = following - 1; i >= 0 && candidates > 0; i--) {
        add(terms.get(i), needed - weaker[i]);
      }
      for (int i = 0; i < candidates; i++) {
        for (int field = 0; field < longTexts.size() && (float) scores[i] >= best.cut(); field++) {
          scores[i] -= longTexts.get(field).excess(documents[i], check);
        }
        best.offer(wanted.firstRow() + documents[i], (float) scores[i]);
      }
    }
  }

  private static int first(List<TermCursor> terms, int from) throws IOException {
    int first = DocIdSetIterator.NO_MORE_DOCS;
    for (int i = 0; i < terms.size(); i++) {
      first = Math.min(first, terms.get(i).advance(from));
    }
    return first;
  }

  /** One leading term needs no sums. Returns the document at which the search continues. */
  private int gatherBlock(TermCursor term, int end, double needed, BestRows best)
      throws IOException {
    candidates = 0;
    if (term.skipBelow(needed) >= end) {
      return end;
    }
    int next = term.read(end, block);
    int kept = 0;
    for (int i = 0; i < block.size; i++) {
      double score = term.score(block.docs[i], block.features[i]);
      documents[kept] = block.docs[i];
      scores[kept] = score;
      kept += score >= needed ? 1 : 0;
    }
    candidates = kept;
    best.countVisited(block.size);
    return next;
  }

  /** Returns the document at which the search continues. */
  private int gatherWindow(List<TermCursor> terms, int from, int to, double needed, BestRows best)
      throws IOException {
    for (int i = 0; i < terms.size(); i++) {
      sum(terms.get(i), from, to);
    }
    int kept = 0;
    int visited = 0;
    for (int word = 0; word * Long.SIZE < to - from; word++) {
      for (long bits = matched[word]; bits != 0; bits &= bits - 1) {
        int place = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
        double score = sums[place];
        sums[place] = 0;
        documents[kept] = from + place;
        scores[kept] = score;
        kept += score >= needed ? 1 : 0;
        visited++;
      }
      matched[word] = 0;
    }
    candidates = kept;
    best.countVisited(visited);
    return to;
  }

  private void sum(TermCursor term, int from, int to) throws IOException {
    for (int next = term.advance(from); next < to; ) {
      next = term.read(to, block);
      for (int i = 0; i < block.size; i++) {
        int place = block.docs[i] - from;
        sums[place] += term.score(block.docs[i], block.features[i]);
        matched[place >>> 6] |= 1L << place;
      }
    }
  }

  private void keep(WantedRows wanted) throws IOException {
    int kept = 0;
    for (int i = 0; i < candidates; i++) {
      if (wanted.from(documents[i]) == documents[i]) {
        documents[kept] = documents[i];
        scores[kept++] = scores[i];
      }
    }
    candidates = kept;
  }

  private void add(TermCursor term, double needed) throws IOException {
    int kept = 0;
    for (int i = 0; i < candidates; i++) {
      double score = scores[i] + term.score(documents[i]);
      documents[kept] = documents[i];
      scores[kept] = score;
      kept += score >= needed ? 1 : 0;
    }
    candidates = kept;
  }
}
