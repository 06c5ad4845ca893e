package io.vecraft.index.text;

import java.util.List;

/**
 * What BM25 needs to know about one field of a set of records. The statistics of several shards are
 * the sums of each number.
 *
 * @param documents records that have a token in the field
 * @param tokens tokens in the field of all records
 * @param frequencies for each term of a query and then each group, the records that have it in the
 *     field
 */
public record FieldStatistics(long documents, long tokens, List<Long> frequencies) {
  static final FieldStatistics EMPTY = new FieldStatistics(0, 0, List.of());
}
