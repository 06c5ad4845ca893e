package io.vecraft.program.imports;

/**
 * Where a record begins in its file, as a person finds it: {@code line 12} in an editor, {@code row
 * 12} of a spreadsheet or an array.
 *
 * @param unit {@code line}, {@code row} or {@code record}
 * @param number counted as the program counts that shows such a file: lines and the rows of a
 *     spreadsheet from 1, the rows of an array from 0
 */
public record Place(String unit, long number) {
  static Place line(long number) {
    return new Place("line", number);
  }

  static Place row(long number) {
    return new Place("row", number);
  }

  @Override
  public String toString() {
    return unit + " " + number;
  }
}
