package io.vecraft.edge.write;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.read.Read;
import io.vecraft.coordinator.request.RecordText;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.text.StoredTexts;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.Standby;
import io.vecraft.journal.api.TextFields;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.List;
import java.util.Optional;

/**
 * Turns the records of a request into upserts. Safe for concurrent use.
 *
 * <ul>
 *   <li>A record's text is the field {@code text} of its metadata. The collection's embedding also
 *       makes a vector of it, unless the record brings one or has the field {@code vectors} and no
 *       {@code text}.
 *   <li>A text that would be neither embedded nor searched is refused, as in the first releases.
 *   <li>A record without the default vector of its collection gets a warning, unless it has the
 *       field {@code vectors} and so states which vectors it has.
 * </ul>
 */
final class RequestedRecords {
  private static final float[] NONE = {};

  /** Stands for the default collection before its first vector has created it. */
  private static final CollectionDefinition PLAIN =
      CollectionDefinition.newBuilder().setDimension(1).build();

  private final TextEmbedder texts;
  private final QueryProcessor query;
  private final Checks checks;

  RequestedRecords(TextEmbedder texts, QueryProcessor query, Checks checks) {
    this.query = query;
    this.texts = texts;
    this.checks = checks;
  }

  /**
   * In the order of the records. An upsert has a text if its vector is still to be made of that.
   */
  List<WriteItem.Upsert> upserts(Call call, String collection, List<RecordParams> records) {
    // Records that have a vector and no text need no definition to be checked.
    boolean plain = records.stream().allMatch(r -> r.vector().isPresent() && r.text().isEmpty());
    CollectionDefinition definition = plain ? PLAIN : definition(call, collection, records);
    return records.stream()
        .map(record ->
            plain ? upsert(record, record.metadata(), "") : checked(call, record, definition))
        .toList();
  }

  private CollectionDefinition definition(
      Call call, String collection, List<RecordParams> records) {
    try {
      CollectionDefinition known = texts.definition(collection);
      // Another gateway may have added a text field a moment ago.
      boolean refuses =
          !keepsText(known)
              && records.stream().anyMatch(r -> r.text().isPresent() && !embeds(known, r));
      CollectionDefinition used =
          refuses
              ? query.read(new Read.Describe(collection, call.deadline())).state().getDefinition()
              : known;
      call.embeddings().relyOn(collection, used);
      return used;
    } catch (VecraftException e) {
      if (e.code() == ErrorCode.COLLECTION_NOT_FOUND
          && collection.equals(Checks.DEFAULT_COLLECTION)) {
        return PLAIN;
      }
      throw e;
    }
  }

  private static boolean keepsText(CollectionDefinition definition) {
    return definition.getTextFieldsCount() > 0 || definition.getDimension() == 0;
  }

  private static boolean embeds(CollectionDefinition definition, RecordParams record) {
    // A collection without an embedding takes blank texts, also while it prepares its first.
    return record.vector().isEmpty()
        && (Standby.isFirst(definition)
            ? record.text().filter(String::isBlank).isEmpty()
            : Embedding.isComputed(definition));
  }

  private WriteItem.Upsert checked(
      Call call, RecordParams record, CollectionDefinition definition) {
    if (record.text().isEmpty()) {
      Optional<String> kept =
          embeds(definition, record)
                  && record
                      .vectors()
                      .map(named -> record.embedLater() && !named.isEmpty())
                      .orElse(true)
              ? StoredTexts.textIn(record.metadata())
              : Optional.empty();
      if (kept.isPresent()) {
        return upsert(
            record,
            record.metadata(),
            checks.text(kept.get(), Checks.under(record.path(), "metadata.text")));
      }
      checkVector(call, record, definition);
      return upsert(record, record.metadata(), "");
    }
    String text = record.text().get();
    String field = Checks.under(record.path(), "text");
    if (embeds(definition, record)
        && RecordText.in(record.metadata()).filter(other -> !other.equals(text)).isPresent()) {
      call.warnings()
          .add(
              TextRule.VECTOR_MISMATCH,
              new Subject(record.id(), field),
              "the vector is made of text, but the record keeps metadata.text, which differs. Unless"
                  + " that is intended, give only one of the two");
    }
    if (!keepsText(definition)) {
      if (record.vector().isPresent()) {
        throw Checks.invalid(
            "vector and text exclude each other in a collection without text_fields: add those, or"
                + " put the text into the metadata",
            field);
      }
      // Without an embedding, the embedder refuses it.
      return upsert(record, record.metadata(), checks.text(text, field));
    }
    Optional<byte[]> withText = RecordText.added(record.metadata(), text);
    byte[] metadata = withText.map(json -> checks.metadata(json, field)).orElse(record.metadata());
    if (embeds(definition, record)) {
      return upsert(record, metadata, checks.text(text, field));
    }
    if (withText.isEmpty() && !RecordText.in(metadata).equals(record.text())) {
      throw Checks.invalid(
          "text is stored as metadata.%s, which has another value: give one of the two"
              .formatted(TextFields.DEFAULT),
          field);
    }
    checkVector(call, record, definition);
    return upsert(record, metadata, "");
  }

  private static void checkVector(Call call, RecordParams record, CollectionDefinition definition) {
    if (record.vector().isPresent()
        || record.vectors().isPresent()
        || definition.getDimension() == 0) {
      return;
    }
    String field = Checks.under(record.path(), "vector");
    if (record.text().isEmpty() && record.metadata().length == 0) {
      throw Checks.invalid(
          "the record is empty: vector, vectors, text or metadata is needed", field);
    }
    call.warnings()
        .add(
            TextRule.NO_VECTOR,
            new Subject(record.id(), field),
            "a record has no vector, so no search by vector finds it; if that is intended, give"
                + " it \"vectors\": {}");
  }

  private static WriteItem.Upsert upsert(RecordParams record, byte[] metadata, String text) {
    return new WriteItem.Upsert(
        record.id(),
        record.vector().orElse(NONE),
        metadata,
        text,
        record.condition(),
        record.vectors().orElse(List.of()));
  }
}
