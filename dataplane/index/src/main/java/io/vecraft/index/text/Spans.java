package io.vecraft.index.text;

import java.util.function.IntUnaryOperator;

/** The passages of one text in their order, by code points. It copies none of them. */
public record Spans(int count, IntUnaryOperator starts, IntUnaryOperator ends) {
  public int start(int passage) {
    return starts.applyAsInt(passage);
  }

  public int end(int passage) {
    return ends.applyAsInt(passage);
  }
}
