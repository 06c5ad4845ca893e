package io.vecraft.edge.call;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.write.Condition;
import io.vecraft.coordinator.write.RecordText;
import io.vecraft.coordinator.write.WriteItem;
import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Adds the values of the standby embedding to writes that have those of the serving one. For one
 * use.
 *
 * <p>A record may gain its value at any time without a new version. So a patch that changes a text
 * always states the value, also if the record had none when it was read.
 */
final class StandbyWrites {
  private static final NamedVector NO_VALUE = NamedVector.getDefaultInstance();

  private final StoredTexts stored;
  private final Call call;
  private final String collection;
  private final Embedding serving;
  private final Embedding standby;
  private final PassageEmbedder ofServing;
  private final PassageEmbedder ofStandby;

  // By the position of the item.
  private final Map<Integer, NamedVector> values = new HashMap<>();
  private final Map<Integer, NamedVector> servingValues = new HashMap<>();

  /** The items whose record does not keep the text that is embedded. */
  private final Set<Integer> textless = new HashSet<>();

  private StandbyWrites(
      TextEmbedder texts, StoredTexts stored, Checks checks, Call call, String collection) {
    CollectionDefinition definition = texts.reliedOn(call, collection);
    this.stored = stored;
    this.call = call;
    this.collection = collection;
    this.serving = Embedding.serving(definition);
    this.standby = Standby.of(definition).orElseThrow();
    this.ofServing = new PassageEmbedder(texts, checks, call, collection, serving);
    this.ofStandby = new PassageEmbedder(texts, checks, call, collection, standby);
  }

  /** Empty if the collection has no standby, on which the call relies from here on. */
  static Optional<StandbyWrites> of(
      TextEmbedder texts, StoredTexts stored, Checks checks, Call call, String collection) {
    return texts.isKnownToEmbed(collection) && texts.reliedOn(call, collection).hasStandby()
        ? Optional.of(new StandbyWrites(texts, stored, checks, call, collection))
        : Optional.empty();
  }

  /** Blocks. */
  List<WriteItem.Upsert> upserts(List<WriteItem.Upsert> upserts, IntFunction<String> path) {
    ListMultimap<String, Integer> open = LinkedListMultimap.create();
    for (int i = 0; i < upserts.size(); i++) {
      WriteItem.Upsert upsert = upserts.get(i);
      ofStandby.count(upsert.id(), upsert.metadata(), upsert.vectors());
      if (upsert.vector().length > 0
          || NamedVectors.find(upsert.vectors(), serving.name()).isPresent()) {
        open.put(upsert.id(), i);
      }
    }
    try {
      stored.readEach(
          GivenVectors.briefly(call),
          collection,
          open.keySet().stream().filter(id -> !id.isEmpty()).toList(),
          record -> {
            open.get(record.id())
                .forEach(i -> plan(i, upserts.get(i), Optional.of(record), path.apply(i)));
            open.removeAll(record.id());
          });
    } catch (VecraftException e) {
      // Without a replica the texts are embedded whole.
      if (e.code().httpStatus() < 500) {
        throw e;
      }
    }
    open.values().forEach(i -> plan(i, upserts.get(i), Optional.empty(), path.apply(i)));
    var done = new ArrayList<>(upserts);
    ofServing.embed().forEach((i, value) -> done.set(i, done.get(i).with(value)));
    embed().forEach((i, value) -> done.set(i, done.get(i).with(value)));
    return done;
  }

  private void plan(
      int position, WriteItem.Upsert upsert, Optional<RecordView> record, String path) {
    Optional<String> kept =
        StoredTexts.textIn(
            RecordText.added(upsert.metadata(), upsert.text()).orElse(upsert.metadata()));
    String text =
        upsert.text().isEmpty()
            ? kept.orElseThrow(() -> needsText(Checks.under(path, "vector")))
            : upsert.text();
    var subject = new Subject(upsert.id(), Checks.under(path, "text"));
    NamedVector before = record.map(ofStandby::valueOf).orElse(NO_VALUE);
    if (!kept.equals(Optional.of(text))) {
      textless.add(position);
    }
    if (upsert.given().length > 0
        && StoredTexts.isCopy(upsert.given(), WireBytes.floats(Embedding.firstVector(before)))) {
      // The caller has read the record before a switch, and writes it back.
      ofServing.add(position, text, ofServing.valueOf(record.orElseThrow()), subject);
    }
    // The default vector has no hash by which it would be used again.
    if (!before.getDense().isEmpty()
        && RecordText.in(record.orElseThrow().metadata()).equals(Optional.of(text))) {
      values.put(position, before);
    } else {
      ofStandby.add(position, text, before, subject);
    }
  }

  /**
   * Whether a patch may change a text or brings a vector. One that removes the vector removes both.
   */
  static boolean concerns(WriteItem.Patch patch) {
    return TextPatches.vectorOf(patch)
        .map(vector -> vector.length > 0)
        .orElseGet(patch::touchesText);
  }

  /**
   * Blocks.
   *
   * @param prepared what the patches have become for the serving embedding
   * @param merge gives the metadata after a patch; empty if the patch does not fit
   */
  List<WriteItem> patches(
      List<WriteItem.Patch> asked,
      List<WriteItem> prepared,
      BiFunction<RecordView, WriteItem.Patch, Optional<byte[]>> merge,
      TextPatches.FieldAt field) {
    var items = new ArrayList<>(prepared);
    ListMultimap<String, Integer> open = LinkedListMultimap.create();
    for (int i = 0; i < asked.size(); i++) {
      if (concerns(asked.get(i))) {
        open.put(asked.get(i).id(), i);
        items.set(i, pinned(asked.get(i), Condition.ifVersion(TextPatches.NEVER), List.of()));
      }
    }
    stored.readEach(
        call,
        collection,
        List.copyOf(open.keySet()),
        record -> {
          for (int i : open.get(record.id())) {
            WriteItem.Patch patch = asked.get(i);
            if (prepared.get(i).condition() instanceof Condition.IfVersion(long wanted)
                && wanted != record.version()) {
              continue;
            }
            Optional<byte[]> merged = merge.apply(record, patch);
            if (merged.isEmpty()) {
              // It is refused, unless the record shrinks meanwhile. A pinned one would be tried
              // forever.
              items.set(
                  i,
                  patch.withVectors(
                      Stream.concat(
                              NamedVectors.listed(patch.vectors()).stream(),
                              Stream.of(serving, standby)
                                  .filter(Embedding::isColumn)
                                  .map(one -> one.own(ByteString.EMPTY)))
                          .toList()));
              continue;
            }
            items.set(i, pinned(patch, Condition.ifVersion(record.version()), List.of()));
            plan(
                i,
                servingValue(prepared.get(i), record),
                record,
                StoredTexts.textIn(merged.get()),
                new Subject(record.id(), field.of(i) + ".text"));
          }
        });
    embed()
        .forEach((i, value) ->
            items.set(
                i,
                pinned(
                    asked.get(i),
                    items.get(i).condition(),
                    List.of(Objects.requireNonNull(servingValues.get(i)), value))));
    return items;
  }

  private NamedVector servingValue(WriteItem item, RecordView record) {
    return switch (item) {
      case WriteItem.Pinned pinned -> servingValue(pinned.written(), record);
      case WriteItem.Upsert whole -> serving.own(WireBytes.of(whole.vector()));
      case WriteItem.Patch patch ->
          NamedVectors.find(patch.vectors(), serving.name())
              .orElseGet(() -> ofServing.valueOf(record));
      case WriteItem.Delete _ -> throw new IllegalArgumentException("no patch becomes a delete");
    };
  }

  private void plan(
      int position, NamedVector served, RecordView record, Optional<String> text, Subject subject) {
    Optional<String> old = StoredTexts.textIn(record.metadata());
    if (text.equals(old) && served.equals(ofServing.valueOf(record))) {
      return;
    }
    NamedVector before = ofStandby.valueOf(record);
    float[] vector = WireBytes.floats(Embedding.firstVector(served));
    servingValues.put(position, served);
    ofStandby.count(record.id(), record.metadata(), List.of(served));
    if (vector.length == 0) {
      values.put(position, standby.own(ByteString.EMPTY));
    } else if (text.isPresent()) {
      ofStandby.add(position, text.get(), before, subject);
    } else if (old.isPresent() && StoredTexts.isCopy(vector, record.vector())) {
      // The serving vector outlives its text, and so does this one.
      textless.add(position);
      ofStandby.add(position, old.get(), before, subject);
    } else {
      throw needsText(subject.field());
    }
  }

  private Map<Integer, NamedVector> embed() {
    values.putAll(ofStandby.embed());
    values.replaceAll(
        (i, value) -> textless.contains(i) ? ColumnUpserts.withoutOffsets(value) : value);
    return values;
  }

  private static WriteItem pinned(
      WriteItem.Patch patch, Condition version, List<NamedVector> embedded) {
    return new WriteItem.Pinned(
        patch,
        patch
            .of(patch.id(), version)
            .withVectors(
                Stream.concat(NamedVectors.named(patch.vectors()).stream(), embedded.stream())
                    .toList()));
  }

  private VecraftException needsText(String field) {
    return Checks.invalid(
        "while collection %s has a standby embedding, a record with a vector needs metadata.text"
            .formatted(collection),
        field);
  }
}
