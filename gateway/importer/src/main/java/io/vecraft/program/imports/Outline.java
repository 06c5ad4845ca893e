package io.vecraft.program.imports;

import java.util.List;
import java.util.Optional;

/**
 * What is known of a file before its records are read.
 *
 * @param rows how many it has, those that are no records included
 * @param mayHaveVectors false if no row has a default vector
 * @param notices what was chosen and the user may want to change, one sentence each
 * @param passedOver the only field with lists of floats, if a text made it metadata
 */
record Outline(
    long rows,
    IdSource ids,
    boolean mayHaveVectors,
    List<String> notices,
    Optional<String> passedOver) {

  /** Of a file that holds nothing but vectors. */
  static Outline ofMatrix(long rows) {
    return new Outline(rows, IdSource.ROW_NUMBERS, true, List.of(), Optional.empty());
  }
}
