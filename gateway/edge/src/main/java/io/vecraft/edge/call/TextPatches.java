package io.vecraft.edge.call;

import io.vecraft.coordinator.write.Condition;
import io.vecraft.coordinator.write.RecordText;
import io.vecraft.coordinator.write.WriteItem;
import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.edge.call.StoredTexts.Pair;
import io.vecraft.edge.limits.Limit;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.journal.api.Embedding;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.RecordView;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Patches that change the text of a record whose vector was made of it: the vector has to change
 * with it. Such a patch becomes a write of the whole record that holds only for the version which
 * was read; where that version is no longer current at the write's place in the order, the caller
 * prepares it again. A vector that stays although its text changes gets a warning. Safe for
 * concurrent use.
 */
final class TextPatches {
  static final String KEPT =
      "the vector stays, because the collection's embedding did not make it of the stored text. To"
          + " embed the text, upsert the record without a vector";
  static final String WITHOUT =
      "the record still has no vector. To embed its text, upsert the record";
  static final String ORPHANED =
      "the patch leaves no text, and the vector stays; \"vector\": null in a patch removes it too";

  /** No record has this version. */
  static final long NEVER = 1;

  private final StoredTexts stored;
  private final TextEmbedder texts;
  private final Checks checks;
  private final int metadataBytesMax;

  TextPatches(StoredTexts stored, TextEmbedder texts, Checks checks) {
    this.checks = checks;
    this.metadataBytesMax =
        Math.max(checks.limits().getInt(Limit.METADATA_BYTES), MetadataJson.BYTES_MAX);
    this.stored = stored;
    this.texts = texts;
  }

  /** Whether an item is prepared again when its version is no longer current. */
  static boolean isRetried(WriteItem item) {
    return item instanceof WriteItem.Pinned pinned && !pinned.asked().condition().conditional();
  }

  /**
   * What to write for some patches of one collection, in their order. Blocks.
   *
   * @param field of the metadata of the patch at a position, for messages
   */
  List<WriteItem> prepare(
      Call call, String collection, List<WriteItem.Patch> patches, FieldAt field) {
    // An earlier attempt may have warned of a version that has been replaced since.
    for (int i = 0; i < patches.size() && !call.warnings().all().isEmpty(); i++) {
      if (patches.get(i).touchesText()) {
        var subject = new Subject(patches.get(i).id(), field.of(i) + ".text");
        List.of(KEPT, WITHOUT, ORPHANED, ColumnPatches.REMOVED)
            .forEach(reason -> call.warnings().withdraw(subject, reason));
      }
    }
    List<WriteItem> served = forServing(call, collection, patches, field);
    if (patches.stream().noneMatch(StandbyWrites::concerns)) {
      return served;
    }
    return StandbyWrites.of(texts, stored, checks, call, collection)
        .map(standby -> standby.patches(patches, served, this::merged, field))
        .orElse(served);
  }

  private List<WriteItem> forServing(
      Call call, String collection, List<WriteItem.Patch> patches, FieldAt field) {
    if (patches.stream().anyMatch(patch -> patch.touchesText() || vectorOf(patch).isPresent())
        && texts.isKnownToEmbed(collection)
        && texts.reliedOn(call, collection).hasEmbeddingColumn()) {
      return inColumn(call, collection, patches, field);
    }
    // A patch that removes the default vector needs none made of its text.
    List<Integer> concerned =
        IntStream.range(0, patches.size())
            .filter(i -> patches.get(i).touchesText())
            .filter(i -> vectorOf(patches.get(i)).filter(vector -> vector.length == 0).isEmpty())
            .boxed()
            .toList();
    if (concerned.isEmpty() || !texts.embeds(call, collection)) {
      return List.copyOf(patches);
    }
    Map<String, RecordView> current =
        stored.read(call, collection, concerned.stream().map(i -> patches.get(i).id()).toList());
    var items = new ArrayList<WriteItem>(patches);
    var changes = new ArrayList<Change>();
    for (int i : concerned) {
      WriteItem.Patch patch = patches.get(i);
      Optional<RecordView> record = Optional.ofNullable(current.get(patch.id()));
      long version = record.map(RecordView::version).orElse(NEVER);
      Optional<byte[]> merged = record.flatMap(found -> merged(found, patch));
      if (record.isPresent() && merged.isEmpty()) {
        continue; // refused as every such patch is, and not tried again
      }
      if (vectorOf(patch).isPresent()
          && record.filter(r -> StoredTexts.isCopy(vectorOf(patch).get(), r.vector())).isEmpty()) {
        continue; // the caller's own vector
      }
      boolean holds =
          !(patch.condition() instanceof Condition.IfVersion(long wanted)) || wanted == version;
      if (holds && patch.text().isPresent()) {
        items.set(
            i, new WriteItem.Pinned(patch, patch.of(patch.id(), Condition.ifVersion(version))));
      }
      var subject = new Subject(patch.id(), field.of(i) + ".text");
      record
          .map(found -> new Change(i, patch, found, merged.orElseThrow(), subject))
          // A retry finds its own result under another version, and repeats its warning.
          .filter(change -> change.isSameText() ? vectorOf(patch).isEmpty() : holds)
          .ifPresent(changes::add);
    }
    embed(call, collection, followed(call, collection, changes), items);
    return items;
  }

  private List<WriteItem> inColumn(
      Call call, String collection, List<WriteItem.Patch> patches, FieldAt field) {
    Embedding serving = Embedding.serving(texts.reliedOn(call, collection));
    var column =
        new ColumnPatches(
            call, serving, new PassageEmbedder(texts, checks, call, collection, serving), patches);
    Map<String, List<Integer>> positions = column.concerned();
    stored.readEach(
        call,
        collection,
        List.copyOf(positions.keySet()),
        record -> {
          for (int i : positions.getOrDefault(record.id(), List.of())) {
            column.plan(
                i,
                record,
                merged(record, patches.get(i)),
                new Subject(record.id(), field.of(i) + ".text"));
          }
        });
    return column.embed();
  }

  /** Names a field by the position of its patch. */
  @FunctionalInterface
  interface FieldAt {
    String of(int position);
  }

  /** A patch that sets the text of a record, or removes it. */
  private record Change(
      int position, WriteItem.Patch patch, RecordView record, byte[] metadata, Subject subject) {
    Optional<String> before() {
      return StoredTexts.textIn(record.metadata());
    }

    Optional<String> after() {
      return RecordText.in(metadata);
    }

    boolean isSameText() {
      return after().equals(RecordText.in(record.metadata()));
    }

    boolean hasVector() {
      return record.vector().length > 0;
    }
  }

  /** The default vector that a patch brings; it has no numbers if the patch removes it. */
  static Optional<float[]> vectorOf(WriteItem.Patch patch) {
    return NamedVectors.find(patch.vectors(), NamedVectors.DEFAULT)
        .map(named -> {
          FloatBuffer numbers =
              named
                  .getDense()
                  .asReadOnlyByteBuffer()
                  .order(ByteOrder.LITTLE_ENDIAN)
                  .asFloatBuffer();
          float[] vector = new float[numbers.remaining()];
          numbers.get(vector);
          return vector;
        });
  }

  /** The changes whose record gets the vector of its new text; warns of the others. */
  private List<Change> followed(Call call, String collection, List<Change> changes) {
    Set<String> madeOfText =
        stored.belonging(
            call,
            collection,
            changes.stream()
                .filter(c -> c.hasVector() && c.before().isPresent() && c.after().isPresent())
                .map(c -> new Pair(c.record().id(), c.before().orElseThrow(), c.record().vector()))
                .toList());
    var followed = new ArrayList<Change>();
    for (Change change : changes) {
      boolean hasText = change.after().filter(text -> !text.isBlank()).isPresent();
      boolean first = hasText && !change.hasVector() && change.before().isEmpty();
      if (first || madeOfText.contains(change.record().id())) {
        if (!change.isSameText()) {
          followed.add(change);
        }
      } else if (change.hasVector()) {
        call.warnings()
            .add(StoredTexts.VECTOR_MISMATCH, change.subject(), hasText ? KEPT : ORPHANED);
      } else if (hasText) {
        call.warnings().add(Upserts.NO_VECTOR, change.subject(), WITHOUT);
      }
    }
    return followed;
  }

  /** Replaces the items of the changes by writes of the whole record with its new vector. */
  private void embed(Call call, String collection, List<Change> changes, List<WriteItem> items) {
    var byText = new LinkedHashMap<String, List<Change>>();
    for (Change change : changes) {
      String text = change.after().orElse("");
      if (text.isBlank()) {
        throw Checks.invalid(
            "the vector of record "
                + change.record().id()
                + " is made of its text, which cannot be empty; use upsert with a vector",
            change.subject().field());
      }
      byText
          .computeIfAbsent(checks.text(text, change.subject().field()), _ -> new ArrayList<>())
          .add(change);
    }
    List<String> distinct = List.copyOf(byText.keySet());
    List<List<Change>> sharing = List.copyOf(byText.values());
    float[][] made =
        texts.embedDocuments(
            call, collection, distinct, i -> sharing.get(i).stream().map(Change::subject).toList());
    for (int i = 0; i < made.length; i++) {
      for (Change change : sharing.get(i)) {
        RecordView record = change.record();
        var named =
            NamedVectors.patched(record.vectors(), NamedVectors.named(change.patch().vectors()));
        var whole =
            new WriteItem.Upsert(
                record.id(),
                made[i],
                change.metadata(),
                distinct.get(i),
                Condition.ifVersion(record.version()),
                named);
        items.set(change.position(), new WriteItem.Pinned(change.patch(), whole));
      }
    }
  }

  /** The record's metadata after the patch; empty if that is too large, or the patch malformed. */
  private Optional<byte[]> merged(RecordView record, WriteItem.Patch patch) {
    try {
      byte[] changes = MetadataJson.canonical(patch.metadata(), metadataBytesMax);
      return patch.edit().apply(record.metadata(), changes, metadataBytesMax);
    } catch (MetadataException e) {
      return Optional.empty();
    }
  }
}
