package io.vecraft.index.text;

import java.io.IOException;
import java.util.Objects;
import org.apache.lucene.index.ImpactsEnum;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermState;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocAndFloatFeatureBuffer;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.MaxScoreCache;
import org.apache.lucene.search.similarities.Similarity.SimScorer;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * The postings of a term in one segment, with their scores. They are opened on first use, which a
 * small segment often never sees. Used by one thread; it only moves forwards.
 */
final class TermCursor {
  /** Shorter lists have too few blocks to repay reading the best score of each. */
  private static final int SKIPPING_DOCUMENTS_MIN = 2_048;

  /** Where the dictionary of a segment has a term. */
  record Entry(
      TermsEnum dictionary, BytesRef term, TermState state, int documents, long occurrences) {
    /** The entry at which the dictionary stands. */
    static Entry of(TermsEnum dictionary, BytesRef term) throws IOException {
      return new Entry(
          dictionary,
          term,
          dictionary.termState(),
          dictionary.docFreq(),
          dictionary.totalTermFreq());
    }
  }

  /** Null for a group, whose postings are open from the start. */
  private final @Nullable Entry entry;

  private final SimScorer scorer;
  private final byte[] norms;
  private final byte shortest;
  private final float scoreMax;
  private @Nullable PostingsEnum postings;
  private @Nullable MaxScoreCache blocks;

  TermCursor(Entry entry, SimScorer scorer, Norms norms) {
    this.entry = entry;
    this.scorer = scorer;
    this.norms = norms.byDocument();
    this.shortest = norms.shortest();
    // Each of the other documents has the term at least once.
    long frequencyMax = entry.occurrences() - entry.documents() + 1;
    this.scoreMax = scorer.score((float) frequencyMax, norms.shortest());
  }

  TermCursor(MergedPostings group, SimScorer scorer, Norms norms) {
    this.entry = null;
    this.postings = group.open();
    this.scorer = scorer;
    this.norms = norms.byDocument();
    this.shortest = norms.shortest();
    this.scoreMax = scorer.score((float) group.frequencyMax(), norms.shortest());
  }

  /** No document of the segment scores more by this term. */
  float scoreMax() {
    return scoreMax;
  }

  float score(int document, float frequency) {
    return scorer.score(frequency, norms[document]);
  }

  /** The score of a document; 0 if it lacks the term. */
  float score(int document) throws IOException {
    return advance(document) == document ? score(document, postings().freq()) : 0;
  }

  /** Moves to the first document from {@code target} on, unless it is there or beyond. */
  int advance(int target) throws IOException {
    PostingsEnum open = postings();
    return open.docID() < target ? open.advance(target) : open.docID();
  }

  /**
   * Leaves out documents that cannot score {@code needed}, which never falls; returns where it
   * stands.
   */
  int skipBelow(double needed) throws IOException {
    int target = postings().docID();
    if (postings instanceof MergedPostings.Cursor group) {
      while (group.least < Byte.MAX_VALUE && scorer.score(group.least, shortest) < needed) {
        group.least++;
      }
    }
    while (blocks != null && needed > 0 && target != DocIdSetIterator.NO_MORE_DOCS) {
      int last = blocks.advanceShallow(target);
      if (last == DocIdSetIterator.NO_MORE_DOCS || blocks.getMaxScore(last) >= needed) {
        break;
      }
      target = last + 1;
    }
    return advance(target);
  }

  /**
   * Reads documents and frequencies from where it stands, below {@code end} and within one block.
   *
   * @return the next document
   */
  int read(int end, DocAndFloatFeatureBuffer into) throws IOException {
    PostingsEnum open = postings();
    open.nextPostings(end, into);
    return open.docID();
  }

  private PostingsEnum postings() throws IOException {
    if (postings == null) {
      postings = open(Objects.requireNonNull(entry));
    }
    return postings;
  }

  private PostingsEnum open(Entry entry) throws IOException {
    TermsEnum dictionary = entry.dictionary();
    dictionary.seekExact(entry.term(), entry.state());
    if (entry.documents() < SKIPPING_DOCUMENTS_MIN) {
      return dictionary.postings(null, PostingsEnum.FREQS);
    }
    ImpactsEnum impacts = dictionary.impacts(PostingsEnum.FREQS);
    blocks = new MaxScoreCache(impacts, scorer);
    return impacts;
  }
}
