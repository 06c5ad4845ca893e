package io.vecraft.program.imports;

import io.vecraft.index.filter.FieldType;
import java.nio.charset.Charset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a file is to be read. All fields that are neither id nor vector become metadata.
 *
 * @param idField holds the id; a record without one gets {@code idPrefix} and its row, from 0
 * @param vectorField holds the vector: an array of numbers, in tables also text such as {@code
 *     [0.1, 0.2]} or {@code 0.1 0.2}
 * @param textField holds the text to make a vector of, used where there is no vector; empty for
 *     none. It stays in the metadata too
 * @param idPrefix put before the row of records without an id
 * @param types declared types of metadata fields; they decide how a cell of a table is read. The
 *     types of other columns follow from all their cells
 * @param encoding of a text file; empty to detect it
 * @param separator between the columns of a text file; empty to detect it
 * @param dateFormat of dates in fields declared {@code datetime}, besides ISO 8601
 * @param skipEmpty whether records with neither a vector nor a text are left out
 * @param metadataField holds an object whose fields become metadata; empty for the usual names
 * @param skipBadRows whether rows that cannot become records are left out
 * @param shape of the collection
 */
public record ImportOptions(
    String idField,
    String vectorField,
    Optional<String> textField,
    String idPrefix,
    Map<String, FieldType> types,
    Optional<Charset> encoding,
    Optional<Character> separator,
    Optional<DateTimeFormatter> dateFormat,
    boolean skipEmpty,
    Optional<String> metadataField,
    boolean skipBadRows,
    TargetShape shape) {

  public ImportOptions {
    // Sorted, so that equal options have equal texts.
    types = Collections.unmodifiableMap(new TreeMap<>(types));
  }

  /** Options for a collection of the {@linkplain TargetShape#PLAIN plain} shape. */
  public ImportOptions(
      String idField,
      String vectorField,
      Optional<String> textField,
      String idPrefix,
      Map<String, FieldType> types,
      Optional<Charset> encoding,
      Optional<Character> separator,
      Optional<DateTimeFormatter> dateFormat,
      boolean skipEmpty) {
    this(
        idField,
        vectorField,
        textField,
        idPrefix,
        types,
        encoding,
        separator,
        dateFormat,
        skipEmpty,
        Optional.empty(),
        false,
        TargetShape.PLAIN);
  }

  /** Fields {@code id}, {@code vector} and {@code text}; no prefix; all else detected. */
  public static ImportOptions defaults() {
    return new ImportOptions(
        "id",
        "vector",
        Optional.of("text"),
        "",
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  /** These options for a collection that cannot make vectors of texts. */
  public ImportOptions withoutText() {
    return with(Optional.empty(), types, skipBadRows, shape);
  }

  ImportOptions skippingBadRows() {
    return with(textField, types, true, shape);
  }

  /** These options with other declared types. */
  public ImportOptions withTypes(Map<String, FieldType> declared) {
    return with(declared, shape);
  }

  /** These options for another collection. */
  public ImportOptions with(Map<String, FieldType> declared, TargetShape target) {
    return with(textField, declared, skipBadRows, target);
  }

  private ImportOptions with(
      Optional<String> text, Map<String, FieldType> declared, boolean skips, TargetShape target) {
    return new ImportOptions(
        idField,
        vectorField,
        text,
        idPrefix,
        declared,
        encoding,
        separator,
        dateFormat,
        skipEmpty,
        metadataField,
        skips,
        target);
  }

  /** Without the shape and later defaults, so that an import of an earlier release is resumed. */
  @Override
  public String toString() {
    return ("ImportOptions[idField=%s, vectorField=%s, textField=%s, idPrefix=%s, types=%s,"
            + " encoding=%s, separator=%s, dateFormat=%s, skipEmpty=%s%s%s]")
        .formatted(
            idField,
            vectorField,
            textField,
            idPrefix,
            types,
            encoding,
            separator,
            dateFormat,
            skipEmpty,
            metadataField.map(field -> ", metadataField=" + field).orElse(""),
            skipBadRows ? ", skipBadRows" : "");
  }
}
