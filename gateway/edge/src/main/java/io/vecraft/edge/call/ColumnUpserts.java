package io.vecraft.edge.call;

import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.write.RecordText;
import io.vecraft.coordinator.write.WriteItem;
import io.vecraft.edge.auth.Permit;
import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.edge.call.StoredTexts.Pair;
import io.vecraft.edge.embedding.PassageDraft;
import io.vecraft.edge.embedding.PassageSplitter;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.PassageTexts;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Gives the upserts of one request their values in the column of the serving embedding. For one
 * use.
 *
 * <ul>
 *   <li>A text without a vector is embedded, except for the passages that the stored record has.
 *   <li>So is a text with the stored record's vector: the caller has read it and writes it back.
 *   <li>Other passages, as those of an export, must cover the text. They count as the embedding's
 *       own if a sample is.
 *   <li>Any other vector is the caller's own, and stands for the whole record.
 * </ul>
 */
final class ColumnUpserts {
  private static final NamedVector NO_VALUE = NamedVector.getDefaultInstance();
  private static final String UNSPLIT =
      "the record has a vector of its own, so its long text gets no passages. Unless that is intended, write the records without their vectors. Others may be affected too";

  private final TextEmbedder texts;
  private final StoredTexts stored;
  private final Checks checks;
  private final Call call;
  private final String collection;
  private final Embedding embedding;
  private final PassageEmbedder embedder;
  private final Map<Integer, NamedVector> values = new HashMap<>();

  /** The records whose vectors are the caller's, with the text of each vector. */
  private final List<Given> given = new ArrayList<>();

  /** A record with a text; {@code kept} says whether that is the one in its metadata. */
  private record Item(int position, RecordParams record, String text, boolean kept, String path) {
    Subject subject(String field) {
      return new Subject(record.id(), Checks.under(path, field));
    }
  }

  private record Given(Item item, NamedVector value, List<String> parts) {
    Pair last() {
      return new Pair(
          Integer.toString(item.position),
          parts.getLast(),
          WireBytes.floats(value.getPassagesList().getLast().getVector()));
    }
  }

  ColumnUpserts(
      TextEmbedder texts, StoredTexts stored, Checks checks, Call call, String collection) {
    this.texts = texts;
    this.stored = stored;
    this.checks = checks;
    this.call = call;
    this.collection = collection;
    this.embedding = Embedding.serving(texts.reliedOn(call, collection));
    this.embedder = new PassageEmbedder(texts, checks, call, collection, embedding);
  }

  /** Blocks. An upsert has a text if its record has no vector, and is to get one. */
  List<WriteItem.Upsert> of(
      List<RecordParams> records, List<WriteItem.Upsert> upserts, IntFunction<String> path) {
    var items = new ArrayList<Item>();
    for (int i = 0; i < upserts.size(); i++) {
      item(i, records.get(i), upserts.get(i), path.apply(i)).ifPresent(items::add);
    }
    planAll(items);
    values.putAll(embedder.embed());
    boolean trusted = given.isEmpty() || sampleMatches();
    given.forEach(one -> values.put(one.item.position, trusted ? hashed(one) : one.value));
    items.stream()
        .filter(item -> !item.kept)
        .forEach(
            item -> values.computeIfPresent(item.position, (_, value) -> withoutOffsets(value)));
    var done = new ArrayList<>(upserts);
    values.forEach((i, value) -> done.set(i, upserts.get(i).withVector(new float[0]).with(value)));
    return done;
  }

  private Optional<Item> item(
      int position, RecordParams record, WriteItem.Upsert upsert, String path) {
    byte[] metadata =
        upsert.text().isEmpty()
            ? upsert.metadata()
            : RecordText.added(upsert.metadata(), upsert.text()).orElse(upsert.metadata());
    embedder.count(
        upsert.id(), checks.metadata(metadata, Checks.under(path, "text")), upsert.vectors());
    Optional<String> kept = StoredTexts.textIn(metadata);
    if (!upsert.text().isEmpty()) {
      return Optional.of(
          new Item(position, record, upsert.text(), kept.equals(Optional.of(upsert.text())), path));
    }
    if (record.vector().isPresent()) {
      values.put(position, embedding.own(WireBytes.of(upsert.vector())));
    }
    if (kept.isEmpty() && record.passages().size() > 1) {
      throw Checks.invalid(
          "passages are parts of the record's text, and it has none",
          Checks.under(path, "passages"));
    }
    return kept.filter(_ -> record.vector().isPresent())
        .map(text -> new Item(position, record, text, true, path));
  }

  /** Stored records may be far larger than the request, so none is held after its turn. */
  private void planAll(List<Item> items) {
    Map<String, List<Item>> open =
        items.stream()
            .collect(
                Collectors.groupingBy(
                    item -> item.record.id(), LinkedHashMap::new, Collectors.toList()));
    List<String> ids = open.keySet().stream().filter(id -> !id.isEmpty()).toList();
    // Without a replica a text is embedded whole, but a vector might pass for the caller's own.
    boolean needed = items.stream().anyMatch(item -> item.record.vector().isPresent());
    try {
      stored.readEach(
          needed ? call : GivenVectors.briefly(call),
          collection,
          ids,
          record -> {
            open.getOrDefault(record.id(), List.of())
                .forEach(
                    item -> plan(item, embedder.valueOf(record), RecordText.in(record.metadata())));
            open.remove(record.id());
          });
    } catch (VecraftException e) {
      if (needed || e.code().httpStatus() < 500 || Permit.isOtherEmbedding(e.reason())) {
        throw e;
      }
    }
    open.values().forEach(same -> same.forEach(item -> plan(item, NO_VALUE, Optional.empty())));
  }

  private void plan(Item item, NamedVector before, Optional<String> textBefore) {
    RecordParams record = item.record;
    boolean same = Embedding.isOfText(before) && textBefore.equals(Optional.of(item.text));
    boolean writtenBack =
        Embedding.isOfText(before)
            && record
                .vector()
                .filter(vector ->
                    StoredTexts.isCopy(vector, WireBytes.floats(Embedding.firstVector(before))))
                .isPresent();
    if (same
        && (writtenBack || (record.vector().isEmpty() && before.getPassages(0).getHash() != 0))) {
      values.put(item.position, before);
      embedder.count("", new byte[0], List.of(before));
    } else if (writtenBack || record.vector().isEmpty()) {
      embedder.add(item.position, item.text, before, item.subject("text"));
    } else if (record.passages().isEmpty()) {
      given.add(
          new Given(item, embedding.own(WireBytes.of(record.vector().get())), List.of(item.text)));
    } else {
      List<String> parts = PassageTexts.of(item.text, record.passages());
      if (parts.isEmpty()) {
        throw Checks.invalid(
            "the passages are not those of the text: they must follow each other and cover all of it but white space. To embed the text, leave out passages and vector",
            item.subject("passages").field());
      }
      given.add(
          new Given(
              item,
              NamedVector.newBuilder()
                  .setName(embedding.name())
                  .addAllPassages(record.passages())
                  .build(),
              parts));
    }
  }

  /** Compares the longest of the given records with their texts, and warns of those that differ. */
  private boolean sampleMatches() {
    List<Given> some = given;
    try {
      int vectors = given.stream().mapToInt(one -> one.parts.size()).sum();
      PassageSplitter splitter = texts.splitter(call, embedding);
      given.sort(
          Comparator.comparingInt((Given one) -> -one.item.text.length())
              .thenComparingInt(one -> one.item.position));
      Optional<Given> unsplit =
          given.stream()
              .filter(one -> !Embedding.isOfText(one.value))
              .findFirst()
              .filter(one -> splitter.split(one.item.text, call.deadline()).size() > 1);
      if (unsplit.isPresent()) {
        warn(List.of(unsplit.get()), UNSPLIT);
        return false;
      }
      some = given.stream().limit(texts.comparedMax(call, collection, vectors)).toList();
      Set<String> right =
          stored.belonging(
              GivenVectors.briefly(call), collection, some.stream().map(Given::last).toList());
      warn(
          some.stream().filter(one -> !right.contains(one.last().id())).toList(),
          GivenVectors.FOREIGN);
      return !some.isEmpty() && right.size() == some.size();
    } catch (VecraftException e) {
      warn(some, GivenVectors.UNCHECKED + e.reason());
      return false;
    }
  }

  private void warn(List<Given> records, String reason) {
    records.forEach(one ->
        call.warnings().add(StoredTexts.VECTOR_MISMATCH, one.item.subject("vector"), reason));
  }

  private static NamedVector hashed(Given one) {
    NamedVector.Builder value = one.value.toBuilder();
    for (int i = 0; Embedding.isOfText(one.value) && i < one.parts.size(); i++) {
      value.getPassagesBuilder(i).setHash(PassageDraft.hash(one.parts.get(i)));
    }
    return value.build();
  }

  static NamedVector withoutOffsets(NamedVector value) {
    NamedVector.Builder hidden = value.toBuilder();
    hidden.getPassagesBuilderList().forEach(passage -> passage.clearStart().clearEnd());
    return hidden.build();
  }
}
