package io.vecraft.program.imports.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.vecraft.program.imports.ImportRecord;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Handles the records without a time of expiry in an import into a collection that has a default.
 * Those of an export that never expired stay so; others get the default. The first one is reported.
 * For one thread.
 */
final class UntimedRecords implements UnaryOperator<ImportRecord> {
  private final DefaultExpiry expiry;
  private final boolean neverExpired;
  private final ImportDisplay display;
  private boolean reported;

  /**
   * For one import.
   *
   * @param exported the definition of the collection that the file was exported from
   */
  UntimedRecords(
      DefaultExpiry expiry, Optional<? extends JsonNode> exported, ImportDisplay display) {
    this.expiry = expiry;
    this.neverExpired =
        exported.filter(from -> from.at("/ttl/field").asText().equals(expiry.field())).isPresent();
    this.display = display;
  }

  @Override
  public ImportRecord apply(ImportRecord record) {
    if (reported && !neverExpired) {
      return record;
    }
    Optional<byte[]> never = expiry.never(record.metadataJson());
    if (never.isPresent() && !reported) {
      reported = true;
      String fate =
          neverExpired
              ? "get null there, so that they still never expire"
              : "expire %,d s after the import; with null there they never do"
                  .formatted(expiry.seconds());
      display.note(
          "Records without a time in %s (first: %s) %s."
              .formatted(expiry.field(), record.place(), fate));
    }
    return never.filter(_ -> neverExpired).map(record::withMetadata).orElse(record);
  }
}
