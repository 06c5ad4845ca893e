package io.vecraft.index.text;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * The visible documents of one segment that have a {@link TermGroup}, ascending.
 *
 * @param size how many places of the arrays are used
 */
@SuppressWarnings("ArrayRecordComponent")
record MergedPostings(int[] documents, int[] frequencies, int size, int frequencyMax) {
  /** Sums frequencies in pages that are allocated on first use, as most groups are rare. */
  static final class Sums {
    private final int[][] pages;
    private final long[] present;

    Sums(int documents) {
      present = new long[Math.ceilDiv(documents, Long.SIZE)];
      pages = new int[present.length][];
    }

    void add(int document, int frequency) {
      int page = document / Long.SIZE;
      if (present[page] == 0) {
        pages[page] = new int[Long.SIZE];
      }
      present[page] |= 1L << document;
      pages[page][document % Long.SIZE] += frequency;
    }

    MergedPostings keep(IntPredicate visible) {
      int[] documents = new int[Arrays.stream(present).mapToInt(Long::bitCount).sum()];
      int[] frequencies = new int[documents.length];
      int size = 0;
      int frequencyMax = 0;
      for (int page = 0; page < present.length; page++) {
        for (long bits = present[page]; bits != 0; bits &= bits - 1) {
          int place = Long.numberOfTrailingZeros(bits);
          if (visible.test(page * Long.SIZE + place)) {
            documents[size] = page * Long.SIZE + place;
            frequencies[size++] = pages[page][place];
            frequencyMax = Math.max(frequencyMax, pages[page][place]);
          }
        }
      }
      return new MergedPostings(documents, frequencies, size, frequencyMax);
    }
  }

  /** Postings with frequencies and without positions. */
  PostingsEnum open() {
    return new Cursor();
  }

  private final class Cursor extends PostingsEnum {
    private int at = -1;
    private int document = -1;

    @Override
    public int docID() {
      return document;
    }

    @Override
    public int nextDoc() {
      document = ++at < size ? documents[at] : NO_MORE_DOCS;
      return document;
    }

    /** Merging has read every posting, so skipping would save little. */
    @Override
    public int advance(int target) throws IOException {
      return slowAdvance(target);
    }

    @Override
    public int freq() {
      return frequencies[at];
    }

    @Override
    public long cost() {
      return size;
    }

    @Override
    public int nextPosition() {
      return -1;
    }

    @Override
    public int startOffset() {
      return -1;
    }

    @Override
    public int endOffset() {
      return -1;
    }

    @Override
    public @Nullable BytesRef getPayload() {
      return null;
    }
  }
}
