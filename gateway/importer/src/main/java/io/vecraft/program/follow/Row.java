package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * What a snapshot has for a key. {@code xmin}, the transaction that wrote a row, distinguishes
 * equal versions.
 */
sealed interface Row {
  Row ABSENT = new Absent();

  /** There is no such row, or {@code --where} leaves it out. */
  record Absent() implements Row {}

  /** A row that cannot be a record. */
  record Unfit(String xmin, String reason) implements Row {}

  /**
   * A row as its record should be.
   *
   * @param vectors as {@link VectorValues} makes them, by name; that of the default vector is empty
   */
  record Present(String xmin, ObjectNode metadata, ObjectNode vectors, int bytes) implements Row {}
}
