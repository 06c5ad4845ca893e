package io.vecraft.edge.write;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.OtherEmbedding;
import io.vecraft.coordinator.VectorChecks;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.RecordText;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.coordinator.write.WritePath;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.text.StoredTexts;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.FeatureLevels;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Prepares upserts and patches for the journal: it reads their records once, has a {@link TextPlan}
 * make their values, and puts these into the items.
 *
 * <p>A patch that may change a text is pinned to the version that was read. If that is no longer
 * current, the caller prepares it again. Calls block. Safe for concurrent use.
 */
final class TextPlanner {
  /** No record has this version. */
  private static final long NEVER = 1;

  private static final float[] NONE = {};

  private final WritePath writes;
  private final TextEmbedder texts;
  private final StoredTexts stored;
  private final RequestedRecords requested;
  private final Checks checks;

  TextPlanner(WritePath writes, TextEmbedder texts, QueryProcessor query, Checks checks) {
    this.writes = writes;
    this.texts = texts;
    this.stored = new StoredTexts(query, texts);
    this.requested = new RequestedRecords(texts, query, checks);
    this.checks = checks;
  }

  /** Whether an item is prepared again when its version is no longer current. */
  static boolean isRetried(WriteItem item) {
    return item instanceof WriteItem.Pinned pinned && !pinned.asked().condition().conditional();
  }

  /**
   * @param path of the record at a position, for messages
   */
  List<WriteItem.Upsert> upserts(
      Call call, String collection, List<RecordParams> records, IntFunction<String> path) {
    List<WriteItem.Upsert> upserts = requested.upserts(call, collection, records);
    boolean embeds =
        texts.isKnownToEmbed(collection)
            || upserts.stream().anyMatch(upsert -> !upsert.text().isEmpty());
    CollectionDefinition definition =
        embeds ? texts.reliedOn(call, collection) : CollectionDefinition.getDefaultInstance();
    if (!definition.hasEmbeddingColumn()) {
      warnOfPassages(call, records);
    }
    if (!embeds) {
      return upserts;
    }
    var plan = new TextPlan(texts, stored, checks, call, collection, definition);
    boolean mayWait =
        records.stream().anyMatch(RecordParams::embedLater) && mayWait(call, definition);
    ListMultimap<String, TextChange> open = LinkedListMultimap.create();
    for (int i = 0; i < upserts.size(); i++) {
      WriteItem.Upsert upsert = upserts.get(i);
      boolean isGiven = upsert.vector().length > 0;
      if (isGiven && Standby.isFirst(definition)) {
        VectorChecks.check(upsert.vector(), definition, Checks.under(path.apply(i), "vector"));
      }
      // Only a column has places in the stored text.
      boolean isPlaced = Embedding.hasColumns(definition) && !upsert.text().isEmpty();
      Optional<byte[]> added =
          isPlaced ? RecordText.added(upsert.metadata(), upsert.text()) : Optional.empty();
      byte[] metadata = added.orElse(upsert.metadata());
      plan.count(
          upsert.id(),
          definition.hasEmbeddingColumn()
              ? checks.metadata(metadata, Checks.under(path.apply(i), "text"))
              : metadata,
          upsert.vectors());
      if (isGiven || !upsert.text().isEmpty()) {
        Optional<String> text = isGiven ? StoredTexts.textIn(metadata) : Optional.of(upsert.text());
        var change =
            new TextChange(
                i,
                false,
                upsert.id(),
                path.apply(i),
                text,
                !isPlaced || added.isPresent() || RecordText.in(metadata).equals(text),
                upsert.vector(),
                definition.hasEmbeddingColumn() ? records.get(i).passages() : List.of(),
                mayWait && records.get(i).embedLater());
        open.put(text.isPresent() && (isGiven || isPlaced) ? upsert.id() : "", change);
      }
    }
    planUpserts(call, collection, definition, open, plan);
    var done = new ArrayList<>(upserts);
    plan.values()
        .asMap()
        .forEach((i, values) -> {
          done.set(i, done.get(i).withVector(NONE));
          values.forEach(value -> done.set(i, done.get(i).with(value)));
        });
    return done;
  }

  /**
   * @param open by the id of the record that they depend on; empty for none
   */
  private void planUpserts(
      Call call,
      String collection,
      CollectionDefinition definition,
      ListMultimap<String, TextChange> open,
      TextPlan plan) {
    List<String> ids = open.keySet().stream().filter(id -> !id.isEmpty()).toList();
    List<TextChange> given =
        ids.stream()
            .flatMap(id -> open.get(id).stream())
            .filter(change -> change.vector().length > 0)
            .toList();
    // Without a replica a text is embedded whole, but a first passage might pass for the caller's
    // own vector.
    boolean needed = definition.hasEmbeddingColumn() && !given.isEmpty();
    try {
      stored.readEach(
          needed ? call : StoredTexts.briefly(call),
          collection,
          ids,
          record -> {
            open.get(record.id()).forEach(change -> plan.add(change, Optional.of(record)));
            open.removeAll(record.id());
          });
    } catch (VecraftException e) {
      if (needed
          || (Embedding.hasColumns(definition) && e.code().httpStatus() < 500)
          || OtherEmbedding.is(e)) {
        throw e;
      }
      given.forEach(change -> VectorSample.warnUnchecked(call, change, e));
    }
    open.values().forEach(change -> plan.add(change, Optional.empty()));
  }

  /** A standby must be complete at any moment, so that a switch changes no record. */
  private boolean mayWait(Call call, CollectionDefinition definition) {
    return definition.getEmbeddingColumn().getPassages()
        && !definition.hasStandby()
        && writes.takes(call.writeContext(), FeatureLevels.PENDING);
  }

  private static void warnOfPassages(Call call, List<RecordParams> records) {
    for (RecordParams record : records) {
      if (record.passages().size() > 1) {
        call.warnings()
            .add(
                Warning.NO_PASSAGES,
                new Subject(record.id(), Checks.under(record.path(), "passages")),
                "the collection has no embedding with passages, so only the vector of the first is stored");
      }
    }
  }

  /**
   * @param path of the metadata of the patch at a position, for messages
   */
  List<WriteItem> patches(
      Call call, String collection, List<WriteItem.Patch> patches, IntFunction<String> path) {
    var items = new ArrayList<WriteItem>(patches);
    if (patches.stream().noneMatch(WriteItem.Patch::touchesText)
        && (patches.stream().allMatch(patch -> vectorOf(patch).isEmpty())
            || !texts.isKnownToEmbed(collection))) {
      return items;
    }
    CollectionDefinition definition = texts.reliedOn(call, collection);
    if (!Embedding.isComputed(definition)) {
      return items;
    }
    boolean hasColumns = Embedding.hasColumns(definition);
    var plan = new TextPlan(texts, stored, checks, call, collection, definition);
    ListMultimap<String, Integer> open = LinkedListMultimap.create();
    for (int i = 0; i < patches.size(); i++) {
      WriteItem.Patch patch = patches.get(i);
      plan.count(patch.id(), patch.metadata(), patch.vectors());
      if (vectorOf(patch)
          .map(vector -> vector.length > 0 && (hasColumns || patch.touchesText()))
          .orElseGet(patch::touchesText)) {
        // An earlier attempt may have warned of a version that has been replaced since.
        for (TextRule.Notice notice : TextRule.Notice.values()) {
          call.warnings().withdraw(new Subject(patch.id(), path.apply(i) + ".text"), notice.reason);
        }
        open.put(patch.id(), i);
        items.set(
            i,
            pinned(
                patch,
                patch.condition().conditional() ? patch.condition() : Condition.ifVersion(NEVER),
                NamedVectors.find(patch.vectors(), NamedVectors.DEFAULT)
                    .filter(_ -> !definition.hasStandby())
                    .stream()
                    .toList()));
      }
    }
    var wholes = new HashMap<Integer, WriteItem.Upsert>();
    stored.readEach(
        call,
        collection,
        List.copyOf(open.keySet()),
        record -> {
          for (int i : open.get(record.id())) {
            WriteItem.Patch patch = patches.get(i);
            float[] vector = vectorOf(patch).orElse(NONE);
            Optional<byte[]> merged = merged(record, patch);
            if (merged.isEmpty()
                || (!hasColumns
                    && vector.length > 0
                    && !StoredTexts.isCopy(vector, record.vector()))) {
              items.set(i, unpinned(patch, definition));
              continue;
            }
            Optional<String> text = StoredTexts.textIn(merged.get());
            Condition version = Condition.ifVersion(record.version());
            if (!patch.condition().conditional() || patch.condition().equals(version)) {
              items.set(i, pinned(patch, version, List.of()));
            } else if (vector.length > 0 || !text.equals(StoredTexts.textIn(record.metadata()))) {
              // It fails. A retry, which finds its own text, is still planned for its warning.
              continue;
            }
            plan.add(
                new TextChange(
                    i, true, patch.id(), path.apply(i), text, true, vector, List.of(), false),
                Optional.of(record));
            if (!hasColumns && text.isPresent()) {
              wholes.put(
                  i,
                  new WriteItem.Upsert(
                      patch.id(),
                      NONE,
                      merged.get(),
                      text.get(),
                      items.get(i).condition(),
                      NamedVectors.patched(record.vectors(), NamedVectors.named(patch.vectors()))));
            }
          }
        });
    ListMultimap<Integer, NamedVector> planned = plan.values();
    // While a process is too old for the mark, such a vector passes for the caller's own.
    if (!plan.outlived().isEmpty()
        && writes.takes(call.writeContext(), FeatureLevels.OUTLIVED_TEXT)) {
      plan.outlived().forEach(i -> planned.put(i, Embedding.OUTLIVED_TEXT));
    }
    // A new default vector is written with its whole record, which every feature level can replay.
    planned
        .asMap()
        .forEach((i, values) -> {
          WriteItem.Upsert whole = wholes.get(i);
          items.set(
              i,
              whole == null
                  ? pinned(patches.get(i), items.get(i).condition(), List.copyOf(values))
                  : new WriteItem.Pinned(patches.get(i), whole.with(values.iterator().next())));
        });
    return items;
  }

  /** The default vector that a patch brings; it has no numbers if the patch removes it. */
  private static Optional<float[]> vectorOf(WriteItem.Patch patch) {
    return NamedVectors.find(patch.vectors(), NamedVectors.DEFAULT)
        .map(value -> WireBytes.floats(value.getDense()));
  }

  private static WriteItem pinned(
      WriteItem.Patch patch, Condition version, List<NamedVector> values) {
    return new WriteItem.Pinned(
        patch,
        patch
            .of(patch.id(), version)
            .withVectors(
                Stream.concat(NamedVectors.named(patch.vectors()).stream(), values.stream())
                    .toList()));
  }

  /**
   * A pinned patch that does not fit its record would be tried forever. This one leaves no passages
   * if the record shrinks meanwhile.
   */
  private static WriteItem unpinned(WriteItem.Patch patch, CollectionDefinition definition) {
    return vectorOf(patch).isPresent() && !definition.hasStandby()
        ? patch
        : patch.withVectors(
            Stream.concat(
                    patch.vectors().stream(),
                    Embedding.all(definition).stream()
                        .filter(Embedding::isColumn)
                        .map(one -> one.own(ByteString.EMPTY)))
                .toList());
  }

  /** The record's metadata after the patch; empty if that is too large, or the patch malformed. */
  private Optional<byte[]> merged(RecordView record, WriteItem.Patch patch) {
    int bytesMax = Math.max(checks.limits().getInt(Limit.METADATA_BYTES), MetadataJson.BYTES_MAX);
    try {
      return patch
          .edit()
          .apply(record.metadata(), MetadataJson.canonical(patch.metadata(), bytesMax), bytesMax);
    } catch (MetadataException _) {
      return Optional.empty();
    }
  }
}
