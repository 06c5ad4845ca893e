package io.vecraft.edge.write;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.OtherEmbedding;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.text.StoredTexts;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.edge.write.TextRule.Action;
import io.vecraft.edge.write.TextRule.Given;
import io.vecraft.edge.write.TextRule.Origin;
import io.vecraft.edge.write.TextRule.Text;
import io.vecraft.journal.api.Embedding;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The values that the items of one write get in each embedding of their collection. For one use.
 *
 * <ol>
 *   <li>Each item is decided by the {@link TextRule} as its record is read. Stored records may be
 *       far larger than the request, so only those to verify are held.
 *   <li>These are verified together, and decided again.
 *   <li>Each model embeds all its texts at once.
 * </ol>
 *
 * <p>A record may gain its value of a standby at any time without a new version. So a write that
 * changes a text or a vector states both values.
 */
final class TextPlan {
  private final StoredTexts stored;
  private final Call call;
  private final String collection;
  private final PassageEmbedder serving;
  private final Optional<PassageEmbedder> standby;
  private final VectorSample sample;

  /** A first embedding is written as if it served, and every stored text waits for it. */
  private final boolean isFirst;

  private final List<Item> unverified = new ArrayList<>();
  private final List<Integer> outlived = new ArrayList<>();

  /** A change, with the text and the values that are stored. */
  private record Item(
      TextChange change, Optional<String> old, NamedVector served, NamedVector spare) {
    Text text() {
      return Text.of(old, change.text());
    }

    Given given() {
      return change.vector().length == 0
          ? Given.NONE
          : change.copies(served) ? Given.COPY : Given.OTHER;
    }

    StoredTexts.Pair pair() {
      return new StoredTexts.Pair(
          Integer.toString(change.position()),
          old.orElseThrow(),
          WireBytes.floats(Embedding.firstVector(served)));
    }
  }

  TextPlan(
      TextEmbedder texts,
      StoredTexts stored,
      Checks checks,
      Call call,
      String collection,
      CollectionDefinition definition) {
    this.stored = stored;
    this.call = call;
    this.collection = collection;
    isFirst = Standby.isFirst(definition);
    CollectionDefinition written = isFirst ? Standby.exchanged(definition) : definition;
    serving = new PassageEmbedder(texts, checks, call, collection, Embedding.serving(written));
    standby =
        Standby.of(written)
            .map(other -> new PassageEmbedder(texts, checks, call, collection, other));
    sample = new VectorSample(texts, stored, call, collection, serving);
  }

  /** Counts the other parts of an item towards the size of the write. */
  void count(String id, byte[] metadata, List<NamedVector> vectors) {
    serving.count(id, metadata, vectors);
    standby.ifPresent(other -> other.count(id, metadata, vectors));
  }

  void add(TextChange change, Optional<RecordView> record) {
    NamedVector none = NamedVector.getDefaultInstance();
    var item =
        new Item(
            change,
            record.flatMap(found -> StoredTexts.textIn(found.metadata())),
            record.map(serving::valueOf).orElse(none),
            standby.flatMap(other -> record.map(other::valueOf)).orElse(none));
    if (item.served.getPending() || (isFirst && item.old.isPresent())) {
      decide(item, Origin.PASSAGES);
    } else if (Embedding.firstVector(item.served).isEmpty()) {
      decide(item, Origin.NONE);
    } else if (item.old.isEmpty()) {
      decide(item, record.orElseThrow().hasOutlivedItsText() ? Origin.TEXT : Origin.CALLER);
    } else {
      decide(item, Embedding.isOfText(item.served) ? madeOfText() : Origin.UNKNOWN);
    }
  }

  private Origin madeOfText() {
    return serving.embedding().column().getPassages() ? Origin.PASSAGES : Origin.TEXT;
  }

  private void decide(Item item, Origin origin) {
    TextChange change = item.change;
    Action action;
    if (change.isPatch()) {
      action = TextRule.ofPatch(origin, item.given(), item.text());
      TextRule.notice(origin, item.given(), item.text())
          .ifPresent(
              notice -> call.warnings().add(notice.code, change.subject("text"), notice.reason));
    } else {
      // A caller who has read the record before a switch writes the standby's vector back.
      action =
          TextRule.ofUpsert(
              origin, change.copies(item.spare) ? Given.NONE : item.given(), item.text());
    }
    switch (action) {
      case VERIFY -> {
        // The model would have made several vectors of such a text.
        if (serving.splits(item.old.orElseThrow())) {
          decide(item, Origin.CALLER);
        } else {
          unverified.add(item);
        }
        return;
      }
      case KEEP -> {
        if (change.isPatch() && (standby.isEmpty() || !item.text().differs())) {
          return;
        }
        serving.put(change.position(), item.served);
      }
      case EMBED -> embed(serving, item, item.served);
      case STORE_GIVEN ->
          sample.add(
              change,
              origin != Origin.NONE && (item.text().differs() || item.given() == Given.OTHER));
      case REMOVE -> serving.remove(change.position());
      case MARK -> {
        outlived.add(change.position());
        if (serving.embedding().isColumn() || standby.isPresent()) {
          // The value of a column names a place in the text.
          serving.put(
              change.position(), serving.embedding().own(Embedding.firstVector(item.served)));
        }
      }
    }
    boolean hasVector = action != Action.REMOVE && (action != Action.KEEP || origin != Origin.NONE);
    standby.ifPresent(other -> follow(other, item, hasVector));
  }

  private static void embed(PassageEmbedder embedder, Item item, NamedVector before) {
    TextChange change = item.change;
    if (change.keepsText()
        && item.text() == Text.SAME
        && Embedding.isOfText(before)
        && before.getPassages(0).getHash() != 0) {
      embedder.put(change.position(), before);
    } else if (change.mayWait() && change.keepsText()) {
      embedder.put(change.position(), Embedding.pending(embedder.embedding().name()));
    } else {
      embedder.add(
          change.position(),
          change.text().orElseThrow(),
          change.keepsText(),
          before,
          change.subject("text"));
    }
  }

  /** A record has a value of the standby exactly if it has a serving one. */
  private void follow(PassageEmbedder other, Item item, boolean hasVector) {
    TextChange change = item.change;
    if (!hasVector) {
      other.remove(change.position());
    } else if (item.text() == Text.SAME && !item.spare.getDense().isEmpty()) {
      // The default vector has no hash by which it would be used again.
      other.put(change.position(), item.spare);
    } else if (item.text().remains()) {
      embed(other, item, item.spare);
    } else if (item.old.isPresent() && item.given() != Given.OTHER) {
      other.add(change.position(), item.old.get(), false, item.spare, change.subject("text"));
    } else {
      throw Checks.invalid(
          "while collection %s has a standby embedding, a record with a vector needs metadata.text"
              .formatted(collection),
          change.subject(change.isPatch() ? "text" : "vector").field());
    }
  }

  private void verify() {
    Set<String> ofText = Set.of();
    boolean needsModel = unverified.stream().anyMatch(item -> item.text() == Text.CHANGED);
    try {
      ofText =
          stored.belonging(
              needsModel ? call : StoredTexts.briefly(call),
              collection,
              unverified.stream().map(Item::pair).toList());
    } catch (VecraftException e) {
      // A server that lacks the model still takes records with vectors.
      boolean takesVectors =
          e.code() == ErrorCode.INVALID_ARGUMENT
              && unverified.stream().noneMatch(item -> item.change.isPatch());
      if ((needsModel && !takesVectors) || OtherEmbedding.is(e)) {
        throw e;
      }
      unverified.forEach(item -> VectorSample.warnUnchecked(call, item.change, e));
    }
    for (Item item : unverified) {
      decide(item, ofText.contains(item.pair().id()) ? madeOfText() : Origin.CALLER);
    }
  }

  /** The positions of the patches whose vector outlives its text; known after {@link #values}. */
  List<Integer> outlived() {
    return outlived;
  }

  /**
   * The values by position, the serving one first. A patch that changes none has no entry. Blocks.
   */
  ListMultimap<Integer, NamedVector> values() {
    verify();
    sample.store();
    ListMultimap<Integer, NamedVector> values = ArrayListMultimap.create();
    serving.embed().forEach(values::put);
    standby.ifPresent(other -> {
      other.count("", new byte[0], List.copyOf(values.values()));
      other.embed().forEach(values::put);
    });
    return values;
  }
}
