package io.vecraft.coordinator.request;

import io.vecraft.index.filter.Filter;
import java.util.List;

/**
 * A patch of all records that match.
 *
 * @param change for each record; its id and its condition are not read
 * @param texts is asked if the patch sets the text in a collection with an embedding
 */
public record FilterPatch(Filter filter, WriteItem.Patch change, Texts texts) {
  /** A patch whose keys merge; null removes one. */
  public FilterPatch(Filter filter, byte[] metadata, Texts texts) {
    this(filter, new WriteItem.Patch("", metadata, Condition.NONE), texts);
  }

  /** Keeps vectors those of their texts. */
  @FunctionalInterface
  public interface Texts {
    /** What to write for patches of the text, one item for each, in their order. May block. */
    List<WriteItem> prepare(String collection, List<WriteItem.Patch> patches);
  }
}
