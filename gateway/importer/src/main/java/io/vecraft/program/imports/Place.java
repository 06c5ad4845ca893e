package io.vecraft.program.imports;

/**
 * Where a record begins in its file, as a person finds it: {@code line 12} in an editor, {@code row
 * 12} of a spreadsheet or an array.
 *
 * @param unit {@code line}, {@code row} or {@code record}
 * @param number counted as the program counts that shows such a file: lines and the rows of a
 *     spreadsheet from 1, the rows of an array from 0
 * @param part the position of the file among those of the import
 * @param file its name; empty if the import has no other file
 */
public record Place(String unit, long number, int part, String file) {
  private static final int NUMBER_BITS = 40;

  /** A place in the only file. */
  public Place(String unit, long number) {
    this(unit, number, 0, "");
  }

  static Place line(long number) {
    return new Place("line", number);
  }

  static Place row(long number) {
    return new Place("row", number);
  }

  /** A number that orders the places of an import. */
  public long key() {
    return (long) part << NUMBER_BITS | number;
  }

  /** The same place in one of the files of an import. */
  Place in(int position, String name) {
    return new Place(unit, number, position, name);
  }

  /** The position of the file of a key. */
  public static int partOf(long key) {
    return (int) (key >>> NUMBER_BITS);
  }

  /** The place of the same file that has the key. */
  public Place at(long key) {
    return new Place(unit, key & ((1L << NUMBER_BITS) - 1), part, file);
  }

  @Override
  public String toString() {
    return unit + " " + number + (file.isEmpty() ? "" : " of " + file);
  }
}
