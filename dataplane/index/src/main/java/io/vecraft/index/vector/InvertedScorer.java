package io.vecraft.index.vector;

/**
 * Scores for linking vectors of different lengths under {@link Metric#DOT}: the squared distance of
 * two vectors after each is divided by its squared length (Zhou et al., "Möbius Transformation for
 * Fast Inner Product Search on Graph", 2019).
 *
 * <p>By their products, all nodes would link to the few longest vectors, and no link would lead to
 * the others. After the inversion, the vectors whose product with a query exceeds a bound lie in a
 * ball, so links between near ones connect them.
 */
final class InvertedScorer implements Scorer {
  private final Scorer products;
  private final Lengths.Reader lengths;
  private double inverse;

  InvertedScorer(Scorer products, Lengths.Reader lengths) {
    this.products = products;
    this.lengths = lengths;
  }

  @Override
  public void query(float[] vector) {
    throw new UnsupportedOperationException("only stored vectors are linked");
  }

  @Override
  public void queryStored(int ordinal) {
    products.queryStored(ordinal);
    inverse = 1.0 / lengths.squared(ordinal);
  }

  @Override
  public float queryLength() {
    return products.queryLength();
  }

  @Override
  public void score(int[] ordinals, int from, int to, float[] into) {
    products.score(ordinals, from, to, into);
    for (int i = from; i < to; i++) {
      into[i] = inverted(ordinals[i], into[i]);
    }
  }

  @Override
  public float score(int ordinal) {
    return inverted(ordinal, products.score(ordinal));
  }

  private float inverted(int ordinal, float negatedProduct) {
    double other = 1.0 / lengths.squared(ordinal);
    return Scores.ordered((float) (inverse + other + 2 * negatedProduct * inverse * other));
  }

  @Override
  public void prefetch(int ordinal, EdgeKernel kernel) {
    products.prefetch(ordinal, kernel);
  }
}
