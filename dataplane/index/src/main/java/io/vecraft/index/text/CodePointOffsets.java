package io.vecraft.index.text;

import java.util.function.IntUnaryOperator;

/**
 * Turns UTF-16 offsets into code points. One that is smaller than an earlier one counts as that.
 */
final class CodePointOffsets implements IntUnaryOperator {
  private final String text;
  private int units;
  private int codePoints;

  CodePointOffsets(String text) {
    this.text = text;
  }

  @Override
  public int applyAsInt(int offset) {
    if (offset > units) {
      codePoints += text.codePointCount(units, offset);
      units = offset;
    }
    return codePoints;
  }
}
