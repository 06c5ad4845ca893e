package io.vecraft.program.imports;

/** Where the ids of some rows come from. */
public enum IdSource {
  GIVEN,
  ROW_NUMBERS,
  /** Some rows may have an id and others none; only reading them shows which. */
  MIXED;

  static IdSource of(long rowsWithId, long rows) {
    return rowsWithId == rows ? GIVEN : rowsWithId == 0 ? ROW_NUMBERS : MIXED;
  }

  IdSource and(IdSource other) {
    return this == other ? this : MIXED;
  }
}
