package io.vecraft.index.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.search.similarities.Similarity.SimScorer;
import org.apache.lucene.util.SmallFloat;

/**
 * Scores a long text as its best window of words, so that terms count only where they stand
 * together. Windows overlap by half.
 *
 * <p>With lengths {@linkplain #capped capped} at the window, the frequencies of the whole text give
 * an upper bound. {@link SegmentScorer} searches by that bound, and only documents that reach its
 * cut have their positions read.
 *
 * <p>An instance serves one field in one segment, and only moves forwards.
 */
final class BestWindow {
  private record Term(PostingsEnum positions, SimScorer scorer) {}

  private final int half;
  private final byte cap;
  private final byte[] norms;
  private final List<Term> terms = new ArrayList<>();

  /** The score of each window, by the half with which it ends. All are zero between documents. */
  private double[] sums = new double[0];

  BestWindow(int words, Norms norms) {
    this.half = words / 2;
    this.cap = normOf(words);
    this.norms = norms.byDocument();
  }

  private static byte normOf(int words) {
    return SmallFloat.intToByte4(words);
  }

  /** Scores each text as if it had at most so many words. */
  static SimScorer capped(SimScorer scorer, int words) {
    int cap = Byte.toUnsignedInt(normOf(words));
    return new SimScorer() {
      @Override
      public float score(float frequency, long norm) {
        return scorer.score(frequency, Math.min(norm & 0xFF, cap));
      }
    };
  }

  void add(TermCursor.Entry entry, SimScorer scorer) throws IOException {
    entry.dictionary().seekExact(entry.term(), entry.state());
    terms.add(new Term(entry.dictionary().postings(null, PostingsEnum.POSITIONS), scorer));
  }

  /** By how much the bound of a document exceeds the score of its best window. */
  double excess(int document, Runnable check) throws IOException {
    if (Byte.compareUnsigned(norms[document], cap) < 0) {
      return 0;
    }
    check.run();
    double bound = 0;
    int windows = 0;
    for (Term term : terms) {
      PostingsEnum positions = term.positions();
      if ((positions.docID() < document ? positions.advance(document) : positions.docID())
          == document) {
        bound += term.scorer().score(positions.freq(), cap);
        windows = Math.max(windows, addToWindows(term));
      }
    }
    double best = 0;
    for (int i = 0; i < windows; i++) {
      best = Math.max(best, sums[i]);
      sums[i] = 0;
    }
    return bound - best;
  }

  /** Adds a term's score to each window that has it; returns the number after the last of them. */
  private int addToWindows(Term term) throws IOException {
    int current = 0;
    int inCurrent = 0;
    int inPrevious = 0;
    for (int left = term.positions().freq(); left > 0; left--) {
      int next = term.positions().nextPosition() / half;
      if (next != current) {
        addTo(current, term, inPrevious + inCurrent);
        boolean adjoins = next == current + 1;
        if (!adjoins) {
          addTo(current + 1, term, inCurrent);
        }
        inPrevious = adjoins ? inCurrent : 0;
        inCurrent = 0;
        current = next;
      }
      inCurrent++;
    }
    addTo(current, term, inPrevious + inCurrent);
    addTo(current + 1, term, inCurrent);
    return current + 2;
  }

  private void addTo(int window, Term term, int frequency) {
    if (window >= sums.length) {
      sums = Arrays.copyOf(sums, 2 * window + 16);
    }
    sums[window] += term.scorer().score(frequency, cap);
  }
}
