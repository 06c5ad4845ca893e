package io.vecraft.index.vector;

import java.util.NoSuchElementException;
import org.roaringbitmap.RoaringBitmap;

/** Ordinals one after the other, without boxing. */
public interface IntIterator {
  /** Whether there is another. */
  boolean hasNext();

  /** The next ordinal; only after {@link #hasNext}. */
  int next();

  /** These ordinals, and then those of another iterator. */
  default IntIterator then(IntIterator rest) {
    IntIterator first = this;
    return new IntIterator() {
      @Override
      public boolean hasNext() {
        return first.hasNext() || rest.hasNext();
      }

      @Override
      public int next() {
        return first.hasNext() ? first.next() : rest.next();
      }
    };
  }

  /** The ordinals {@code from} to {@code to - 1}. */
  static IntIterator range(int from, int to) {
    return new IntIterator() {
      private int at = from;

      @Override
      public boolean hasNext() {
        return at < to;
      }

      @Override
      public int next() {
        if (at >= to) {
          throw new NoSuchElementException();
        }
        return at++;
      }
    };
  }

  /** The elements of a set, ascending. */
  static IntIterator of(RoaringBitmap ordinals) {
    var each = ordinals.getIntIterator();
    return new IntIterator() {
      @Override
      public boolean hasNext() {
        return each.hasNext();
      }

      @Override
      public int next() {
        return each.next();
      }
    };
  }

  /** The elements of an array. */
  static IntIterator of(int... ordinals) {
    return new IntIterator() {
      private int at;

      @Override
      public boolean hasNext() {
        return at < ordinals.length;
      }

      @Override
      public int next() {
        if (at >= ordinals.length) {
          throw new NoSuchElementException();
        }
        return ordinals[at++];
      }
    };
  }
}
