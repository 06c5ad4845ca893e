package io.vecraft.coordinator.write;

import io.vecraft.index.filter.Filter;
import java.util.List;

/**
 * A patch of all records that match.
 *
 * @param metadata a JSON object in UTF-8: keys merge, null removes
 * @param texts is asked if the patch sets the text in a collection with an embedding
 */
public record FilterPatch(Filter filter, byte[] metadata, Texts texts) {
  /** Keeps vectors those of their texts. */
  @FunctionalInterface
  public interface Texts {
    /** What to write for patches of the text, one item for each, in their order. May block. */
    List<WriteItem> prepare(String collection, List<WriteItem.Patch> patches);
  }
}
