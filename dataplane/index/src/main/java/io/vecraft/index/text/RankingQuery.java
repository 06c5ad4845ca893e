package io.vecraft.index.text;

import java.util.List;
import java.util.Optional;

/**
 * Terms that rank records by BM25. A record matches if it has any of them.
 *
 * @param allOf words that a record must have as well, each in any of the fields; stop words are not
 *     required
 */
public record RankingQuery(List<Terms> fields, Optional<String> allOf) {
  /**
   * The terms of one field.
   *
   * @param weight multiplies the scores of the field; above 0
   * @param terms a repeated term weighs that much more
   */
  public record Terms(IndexedField field, float weight, List<String> terms) {}
}
