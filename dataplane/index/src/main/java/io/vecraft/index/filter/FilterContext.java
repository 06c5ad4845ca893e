package io.vecraft.index.filter;

import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** What a {@link FilterMatcher} needs from its shard, in addition to metadata. */
public interface FilterContext {
  /** For filters without conditions on ids, vectors and words. */
  FilterContext NONE =
      new FilterContext() {
        @Override
        public Optional<IntPredicate> byRow(Filter condition) {
          return Optional.empty();
        }

        @Override
        public Predicate<List<String>> byTexts(Filter.Words condition) {
          throw new IllegalArgumentException("a condition on words needs an analysis");
        }
      };

  /**
   * The test of a row: always for {@link Filter.Ids} and {@link Filter.HasVector}, and for {@link
   * Filter.Words} if an index has the field.
   */
  Optional<IntPredicate> byRow(Filter condition);

  /** The test of the texts that a record has in the condition's field. */
  Predicate<List<String>> byTexts(Filter.Words condition);

  /** Is called during long work on one record, and throws to end it. */
  default void checkTime() {}
}
