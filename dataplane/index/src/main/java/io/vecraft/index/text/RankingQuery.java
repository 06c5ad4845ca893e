package io.vecraft.index.text;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Terms that rank records by BM25. A record matches if it has any of them.
 *
 * @param allOf words that a record must have as well, each in any of the fields; stop words are not
 *     required
 * @param corrections by the offset of one of those words, another that a record may have instead
 * @param typed the words for {@link Exactness}; may be empty
 */
public record RankingQuery(
    List<Terms> fields, Optional<String> allOf, Map<Integer, String> corrections, String typed) {
  public RankingQuery(List<Terms> fields, Optional<String> allOf) {
    this(fields, allOf, Map.of(), "");
  }

  /**
   * The terms of one field.
   *
   * @param weight multiplies the scores of the field; above 0
   * @param terms a repeated term weighs that much more
   * @param groups each counts as one more term
   * @param window the words of a {@link BestWindow}, in which groups take no part; 0 scores whole
   *     texts
   */
  public record Terms(
      IndexedField field, float weight, List<String> terms, List<TermGroup> groups, int window) {
    public Terms(IndexedField field, float weight, List<String> terms, List<TermGroup> groups) {
      this(field, weight, terms, groups, 0);
    }

    public Terms(IndexedField field, float weight, List<String> terms) {
      this(field, weight, terms, List.of());
    }
  }
}
