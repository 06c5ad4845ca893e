package io.vecraft.index.filter;

import java.util.Optional;

/** What the definition of a collection means for a {@link TypedFilter}. */
@FunctionalInterface
public interface Declarations {
  /** The declared type of a field. */
  Optional<FieldType> type(FieldPath field);

  /**
   * The condition with the analysis of its field.
   *
   * @param ofRecord false if the field is one of an element, which no definition names
   * @throws FilterException when it has too many terms
   */
  default Filter.Words analysed(Filter.Words words, boolean ofRecord) {
    return words;
  }

  /**
   * The name under which records have a vector.
   *
   * @throws FilterException when the collection has no such vector
   */
  default String storedVector(String name) {
    return name;
  }
}
