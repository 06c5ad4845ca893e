package io.vecraft.program.imports;

import java.util.Optional;

/**
 * One record of a file: a vector, or a text that the server makes a vector of.
 *
 * @param place where it begins in the file
 * @param id of the record in the collection
 * @param isNumbered whether the file has no id for the record, so that its row number is the id
 * @param vector empty for a record with a text; not copied
 * @param text what to make a vector of
 * @param metadataJson a JSON object in UTF-8, {@code {}} when there is none; not copied
 */
public record ImportRecord(
    Place place,
    String id,
    boolean isNumbered,
    Optional<float[]> vector,
    Optional<String> text,
    byte[] metadataJson) {}
