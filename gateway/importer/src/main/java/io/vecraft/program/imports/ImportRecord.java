package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.rest.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One record of a file.
 *
 * @param place where it begins in the file
 * @param id of the record in the collection; a reader leaves a row number to its source
 * @param isNumbered whether the file has no id for the record, so that its row number is the id
 * @param vector the default one; not copied
 * @param text what the server embeds, or keeps as the field {@code text}
 * @param metadataJson a JSON object in UTF-8, {@code {}} when there is none; not copied
 * @param vectorsJson a JSON object of its named vectors; an empty one says that it has no vector
 * @param passagesJson a JSON array of the passages of its text, as an export has them
 * @param warnings about what was read otherwise than the user may expect
 */
public record ImportRecord(
    Place place,
    String id,
    boolean isNumbered,
    Optional<float[]> vector,
    Optional<String> text,
    byte[] metadataJson,
    Optional<String> vectorsJson,
    Optional<String> passagesJson,
    List<String> warnings) {
  /** A record without named vectors, passages and warnings. */
  public ImportRecord(
      Place place,
      String id,
      boolean isNumbered,
      Optional<float[]> vector,
      Optional<String> text,
      byte[] metadataJson) {
    this(
        place,
        id,
        isNumbered,
        vector,
        text,
        metadataJson,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  /** Of its default vector; 0 without one. */
  public int dimension() {
    return vector.map(numbers -> numbers.length).orElse(0);
  }

  /** A copy of its metadata, with every digit of the numbers. */
  public ObjectNode metadata() {
    try {
      return (ObjectNode) RestClient.JSON.readTree(metadataJson);
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory", e);
    }
  }

  /** The same with other metadata. */
  public ImportRecord withMetadata(byte[] json) {
    return new ImportRecord(
        place, id, isNumbered, vector, text, json, vectorsJson, passagesJson, warnings);
  }

  /** The same with a text to embed in place of its vector. */
  public ImportRecord embedding(String given) {
    return new ImportRecord(
        place,
        id,
        isNumbered,
        Optional.empty(),
        Optional.of(given),
        metadataJson,
        vectorsJson,
        Optional.empty(),
        warnings);
  }

  public ImportRecord withWarning(String warning) {
    List<String> all = Stream.concat(warnings.stream(), Stream.of(warning)).toList();
    return new ImportRecord(
        place, id, isNumbered, vector, text, metadataJson, vectorsJson, passagesJson, all);
  }

  /** The same with nothing to embed, and so without a default vector if it has none. */
  ImportRecord withoutText() {
    Optional<String> named = Optional.of(vectorsJson.orElse("{}"));
    return new ImportRecord(
        place,
        id,
        isNumbered,
        vector,
        Optional.empty(),
        metadataJson,
        named,
        passagesJson,
        warnings);
  }

  /** The same as a record of a whole import. */
  ImportRecord at(Place inImport, String finalId) {
    return new ImportRecord(
        inImport,
        finalId,
        isNumbered,
        vector,
        text,
        metadataJson,
        vectorsJson,
        passagesJson,
        warnings);
  }
}
