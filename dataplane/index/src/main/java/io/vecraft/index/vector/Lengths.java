package io.vecraft.index.vector;

import java.util.Arrays;

/**
 * The squared lengths of stored vectors, computed when they are first needed, and how much they
 * differ. Threads may compute one twice, and always get the same number.
 */
final class Lengths {
  /**
   * Lengths count as equal if they differ by less than this share of the distance between vectors.
   * A share of the length would not do: far from the origin all lengths are nearly equal, and still
   * decide which products are the largest.
   */
  private static final double EQUAL = 0.005;

  private static final double VERY_LONG = 2;

  private static final int SAMPLES = 32;

  /** The sample is taken again when the vectors have grown by one of so many parts. */
  private static final int GROWTH_PARTS = 8;

  private static final int PAGE_SHIFT = 10;
  private static final int PAGE_MASK = (1 << PAGE_SHIFT) - 1;

  /** Stands for a page that no thread has needed yet. */
  private static final float[] NO_PAGE = {};

  private final FloatEncoding exact;
  private final int dimension;

  /** By ordinal, in pages, so that growing copies no lengths; 0 where it is not known. */
  private volatile float[][] known = {};

  private volatile Sample sample = new Sample(-1, 0, 0, 0);

  /** Whether a vector was longer than usual. By products, all others would link to such ones. */
  private volatile boolean someAreLong;

  /**
   * What some of the vectors up to an ordinal are like.
   *
   * @param usual a length that three quarters of them have or exceed
   * @param tolerance by how much equal lengths may differ
   * @param weight see {@link Reader#weight}
   */
  private record Sample(int last, double usual, double tolerance, double weight) {}

  Lengths(FloatEncoding exact, int dimension) {
    this.exact = exact;
    this.dimension = dimension;
  }

  /** Reads lengths for one thread at a time. */
  final class Reader {
    private final Scorer scorer = exact.scorer();

    /** Above 0, also for a vector of zeros. */
    float squared(int ordinal) {
      float[][] pages = known;
      int number = ordinal >>> PAGE_SHIFT;
      int at = ordinal & PAGE_MASK;
      float[] page = number < pages.length ? pages[number] : NO_PAGE;
      if (at >= page.length) {
        page = addPage(number);
      }
      if (page[at] == 0) {
        page[at] = compute(ordinal);
      }
      return page[at];
    }

    /** Whether a vector has to be linked as one among vectors of different lengths. */
    boolean areUneven(int ordinal) {
      sample(ordinal);
      return someAreLong || Math.abs(excess(ordinal)) > sample.tolerance();
    }

    /** Whether a vector is longer than usual. Known after {@link #sample}. */
    boolean isLong(int ordinal) {
      return excess(ordinal) > sample.tolerance();
    }

    /** Whether a vector is more than twice as long as usual. Known after {@link #sample}. */
    boolean isVeryLong(int ordinal) {
      return Math.sqrt(compute(ordinal)) > VERY_LONG * sample.usual();
    }

    private double excess(int ordinal) {
      Sample present = sample;
      double excess = Math.sqrt(compute(ordinal)) - present.usual();
      if (excess > present.tolerance()) {
        someAreLong = true;
      }
      return excess;
    }

    /** Takes a sample of the vectors up to an ordinal, unless the last one is recent enough. */
    void sample(int last) {
      int before = sample.last();
      if (last > before + before / GROWTH_PARTS) {
        sample = sampleUpTo(last);
      }
    }

    /** The last ordinal that the present sample covers. */
    int sampled() {
      return sample.last();
    }

    /**
     * The factor with which the squared difference of two lengths counts about as much as the
     * squared distance of the vectors. It is at most the dimension, as for any one direction among
     * equal ones. Known after {@link #sample}.
     */
    double weight() {
      return sample.weight();
    }

    private Sample sampleUpTo(int last) {
      double[] lengths = new double[SAMPLES];
      double[] distances = new double[SAMPLES];
      double[] differences = new double[SAMPLES];
      for (int i = 0; i < SAMPLES; i++) {
        int one = (int) ((last + 1L) * i / SAMPLES);
        int other = (one + (last + 1) / 2) % (last + 1);
        double ofOther = compute(other);
        double own = compute(one);
        lengths[i] = Math.sqrt(own);
        distances[i] = Math.sqrt(Math.max(0, own + ofOther + 2.0 * scorer.score(other)));
        differences[i] = Math.abs(lengths[i] - Math.sqrt(ofOther));
      }
      Arrays.sort(lengths);
      Arrays.sort(distances);
      Arrays.sort(differences);
      double usual = lengths[SAMPLES / 4];
      double distance = distances[SAMPLES / 2];
      // Equal vectors have no distance to compare with.
      double tolerance = EQUAL * (distance > 0 ? distance : usual);
      if (lengths[SAMPLES - 1] - usual > tolerance) {
        someAreLong = true;
      }
      double ratio = distance / differences[SAMPLES * 2 / 3];
      // In this order, the ratio of two zeros gives the dimension too.
      double weight = ratio * ratio < dimension ? ratio * ratio : dimension;
      return new Sample(last, usual, tolerance, weight);
    }

    /** As {@link #squared}, without taking memory. The vector becomes the query of the scorer. */
    float compute(int ordinal) {
      scorer.queryStored(ordinal);
      return Math.max(Float.MIN_NORMAL, -scorer.score(ordinal));
    }
  }

  private synchronized float[] addPage(int number) {
    float[][] pages = known;
    if (number >= pages.length) {
      int present = pages.length;
      pages = Arrays.copyOf(pages, number + number / 2 + 1);
      Arrays.fill(pages, present, pages.length, NO_PAGE);
      known = pages;
    }
    if (pages[number].length == 0) {
      pages[number] = new float[PAGE_MASK + 1];
    }
    return pages[number];
  }
}
