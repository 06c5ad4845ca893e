package io.vecraft.program.imports;

import io.vecraft.program.failure.ShellWords;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What becomes of lists of floats in a file where no field has a name of vectors. The only such
 * list is the vector, unless the records have a text: it may then be coordinates or scores, and the
 * user decides.
 *
 * @param taken the field that is the vector
 * @param passedOver the field that would be the vector without the text
 * @param notice names the lists that become metadata
 */
record OtherVectors(Optional<String> taken, Optional<String> passedOver, Optional<String> notice) {
  static final OtherVectors NONE =
      new OtherVectors(Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * @param floats the fields that hold lists of floats
   * @param fields all fields
   */
  static OtherVectors of(List<String> floats, Collection<String> fields, ImportOptions options) {
    List<String> lists = floats.stream().filter(options.shape()::mayBeDefault).toList();
    if (lists.isEmpty()) {
      return NONE;
    }
    boolean isDefault = options.vectorField().equals(ImportOptions.defaults().vectorField());
    Optional<String> only =
        isDefault && lists.size() == 1 ? Optional.of(lists.getFirst()) : Optional.empty();
    Optional<String> text = text(fields, options);
    if (text.isEmpty() || options.shape().indexesOnly()) {
      return new OtherVectors(only, Optional.empty(), Optional.empty());
    }
    return new OtherVectors(
        Optional.empty(),
        only,
        Optional.of(
            "warning: the texts in %s are embedded; the numbers in %s become metadata. If they are the vectors, use --vector-field %s."
                .formatted(
                    text.get(),
                    FieldNames.list(lists),
                    lists.size() == 1 ? ShellWords.quoted(lists.getFirst()) : "FIELD")));
  }

  /**
   * As {@link #of}, for numbers that are text or that the first row lacks. They stay metadata in a
   * record that has something else to search, because they may be coordinates.
   */
  static OtherVectors ofDoubtful(
      List<String> floats, Collection<String> fields, ImportOptions options) {
    TargetShape shape = options.shape();
    if (fields.stream().anyMatch(shape::isContent)
        || (shape.indexesOnly() && text(fields, options).isPresent())) {
      return new OtherVectors(
          Optional.empty(),
          Optional.empty(),
          floats.stream().findFirst().map(OtherVectors::notTaken));
    }
    return of(floats, fields, options);
  }

  private static Optional<String> text(Collection<String> fields, ImportOptions options) {
    return options.textField().flatMap(name -> FieldNames.find(fields, name));
  }

  /**
   * Whether a vector that is written as text stays metadata: the collection embeds the records'
   * texts, and the vector may be that of another model.
   */
  static boolean prefersText(Collection<String> fields, ImportOptions options) {
    return options.shape().embeds() && text(fields, options).isPresent();
  }

  /** The warning about a field that looks like the vector and is not read as such. */
  static String notTaken(String field) {
    return "warning: %s becomes metadata. If it holds the vectors, use --vector-field %s."
        .formatted(field, ShellWords.quoted(field));
  }
}
