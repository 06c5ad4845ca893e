package io.vecraft.coordinator.request;

import io.vecraft.index.filter.Filter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Operations on one collection that are applied in order: each sees the effects of those before it.
 * It is not atomic.
 *
 * @param texts is asked for patches that set the text in a collection with an embedding
 * @param stopAtMissing whether a patch of a missing record keeps later operations from running
 */
public record Batch(
    List<Operation> operations, FilterPatch.Texts texts, Ack ack, boolean stopAtMissing) {
  /** The kinds of operations. */
  public enum Kind {
    UPSERT,
    PATCH,
    DELETE,
    PATCH_MATCHING,
    DELETE_MATCHING;

    /** Whether a filter chooses the records. */
    public boolean isByFilter() {
      return this == PATCH_MATCHING || this == DELETE_MATCHING;
    }
  }

  /**
   * One operation.
   *
   * @param items of the kind; a patch by filter has one without an id, a delete by filter none
   * @param filter what is to be changed; with ids, what an existing record must match
   */
  public record Operation(Kind kind, List<? extends WriteItem> items, Optional<Filter> filter) {
    /** The field of a request's operation that has it. */
    public String field() {
      return kind.name().toLowerCase(Locale.ROOT);
    }
  }
}
