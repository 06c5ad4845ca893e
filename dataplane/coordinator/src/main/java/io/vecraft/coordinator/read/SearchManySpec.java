package io.vecraft.coordinator.read;

import io.vecraft.storage.read.SearchSpec;
import java.util.List;

/**
 * Several searches of one collection at one stamp.
 *
 * @param collection name of the collection
 * @param searches at least one; each may have its own filter and options
 * @param options how to read
 */
public record SearchManySpec(String collection, List<SearchSpec> searches, ReadOptions options) {
  /** The field that errors about the searches name; {@code vectors[3]} is the fourth search. */
  public static final String FIELD = "vectors";

  /** The field of one search. */
  public static String field(int row) {
    return FIELD + "[" + row + "]";
  }
}
