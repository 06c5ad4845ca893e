package io.vecraft.inference.model;

import java.nio.FloatBuffer;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** How the vectors of a text's tokens become one. */
public enum Pooling {
  MEAN,
  /** The vector of the first token. */
  CLS,
  MAX,
  /** The vector of the last token. */
  LAST,
  /** The graph of the model does it, in its output {@code sentence_embedding}. */
  MODEL;

  /** The name in a definition. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<Pooling> of(String text) {
    return Stream.of(values()).filter(pooling -> pooling.text().equals(text)).findFirst();
  }

  /** Whether the vectors of all tokens count. */
  public boolean joinsTokens() {
    return this == MEAN || this == MAX;
  }

  /** Pools {@code tokens} rows of {@code dimension} values, which begin at {@code start}. */
  float[] apply(FloatBuffer rows, int start, int tokens, int dimension) {
    float[] vector = new float[dimension];
    rows.get(this == LAST ? start + (tokens - 1) * dimension : start, vector);
    if (!joinsTokens()) {
      return vector;
    }
    float[] row = new float[dimension];
    for (int token = 1; token < tokens; token++) {
      rows.get(start + token * dimension, row);
      for (int i = 0; i < dimension; i++) {
        vector[i] = this == MEAN ? vector[i] + row[i] : Math.max(vector[i], row[i]);
      }
    }
    for (int i = 0; this == MEAN && i < dimension; i++) {
      vector[i] /= tokens;
    }
    return vector;
  }
}
