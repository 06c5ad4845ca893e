package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.MetadataJson;
import java.util.Optional;

/**
 * The time of expiry that a collection gives to upserts without one. A stored record without a time
 * never expires, so whatever writes it again has to say so with a null.
 *
 * @param field that holds the time
 * @param seconds after the write
 */
public record DefaultExpiry(String field, long seconds) {
  /** Of a collection's description; empty if it gives none. */
  public static Optional<DefaultExpiry> of(JsonNode description) {
    JsonNode ttl = description.path("ttl");
    return Optional.of(
            new DefaultExpiry(ttl.path("field").asText(), ttl.path("default_s").asLong()))
        .filter(expiry -> expiry.seconds() > 0);
  }

  /** The metadata with null as its time; empty if the collection leaves it as it is. */
  public Optional<byte[]> never(byte[] metadata) {
    try {
      return MetadataJson.withNull(metadata, FieldPath.parse(field));
    } catch (MetadataException e) {
      // The server refuses such metadata, and names the record.
      return Optional.empty();
    }
  }
}
