package io.vecraft.program.imports;

import java.util.Optional;

/**
 * One record of a file.
 *
 * @param place where it begins in the file
 * @param id of the record in the collection
 * @param isNumbered whether the file has no id for the record, so that its row number is the id
 * @param vector the default one; not copied
 * @param text what the server embeds, or keeps as the field {@code text}
 * @param metadataJson a JSON object in UTF-8, {@code {}} when there is none; not copied
 * @param vectorsJson a JSON object of its named vectors; an empty one says that it has no vector
 * @param passagesJson a JSON array of the passages of its text, as an export has them
 */
public record ImportRecord(
    Place place,
    String id,
    boolean isNumbered,
    Optional<float[]> vector,
    Optional<String> text,
    byte[] metadataJson,
    Optional<String> vectorsJson,
    Optional<String> passagesJson) {
  /** A record without passages. */
  public ImportRecord(
      Place place,
      String id,
      boolean isNumbered,
      Optional<float[]> vector,
      Optional<String> text,
      byte[] metadataJson,
      Optional<String> vectorsJson) {
    this(place, id, isNumbered, vector, text, metadataJson, vectorsJson, Optional.empty());
  }

  /** A record without named vectors. */
  public ImportRecord(
      Place place,
      String id,
      boolean isNumbered,
      Optional<float[]> vector,
      Optional<String> text,
      byte[] metadataJson) {
    this(place, id, isNumbered, vector, text, metadataJson, Optional.empty());
  }

  /** The same with other metadata. */
  public ImportRecord withMetadata(byte[] json) {
    return new ImportRecord(place, id, isNumbered, vector, text, json, vectorsJson, passagesJson);
  }
}
