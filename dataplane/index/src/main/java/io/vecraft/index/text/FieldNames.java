package io.vecraft.index.text;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The fields that a text field has in Lucene. The names are stored in checkpoints.
 *
 * @param terms the terms of the version that a row adds, with positions
 * @param spellings its words before stemming, with frequencies, if the field keeps them
 * @param ended the terms of the version that a row ends
 * @param length the number of tokens that a row adds
 * @param documents running sum: the versions with a token that are current after a row
 * @param tokens running sum: the tokens of those versions
 */
record FieldNames(
    String terms, String spellings, String ended, String length, String documents, String tokens) {
  /** Each query needs the names, and looks them up by their hashes. */
  private static final List<FieldNames> FIRST =
      IntStream.range(0, 8).mapToObj(FieldNames::made).toList();

  static FieldNames of(int slot) {
    return slot < FIRST.size() ? FIRST.get(slot) : made(slot);
  }

  private static FieldNames made(int slot) {
    return new FieldNames("t" + slot, "w" + slot, "e" + slot, "l" + slot, "d" + slot, "s" + slot);
  }
}
