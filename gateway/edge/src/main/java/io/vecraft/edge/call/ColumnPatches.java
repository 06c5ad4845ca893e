package io.vecraft.edge.call;

import com.google.protobuf.ByteString;
import io.vecraft.coordinator.write.Condition;
import io.vecraft.coordinator.write.WriteItem;
import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What {@link TextPatches} does while a column serves. For one use.
 *
 * <p>Invariant: a patch that may change a text either sets the record's value in the column, or
 * holds only for a version whose value needs no change. So no passage outlives its text.
 */
final class ColumnPatches {
  static final String REMOVED =
      "the patch leaves no text and no passages, so no search by vector finds the record";

  private final Call call;
  private final Embedding embedding;
  private final PassageEmbedder embedder;
  private final List<WriteItem.Patch> patches;
  private final List<WriteItem> items;

  ColumnPatches(
      Call call, Embedding embedding, PassageEmbedder embedder, List<WriteItem.Patch> patches) {
    this.call = call;
    this.embedding = embedding;
    this.embedder = embedder;
    this.patches = patches;
    this.items = new ArrayList<>(patches);
  }

  /**
   * The positions, by id, of the patches that depend on their records. Each is pinned until it is
   * planned.
   */
  Map<String, List<Integer>> concerned() {
    var positions = new LinkedHashMap<String, List<Integer>>();
    for (int i = 0; i < patches.size(); i++) {
      WriteItem.Patch patch = patches.get(i);
      embedder.count(patch.id(), patch.metadata(), patch.vectors());
      if (TextPatches.vectorOf(patch)
          .map(vector -> vector.length > 0)
          .orElseGet(patch::touchesText)) {
        positions.computeIfAbsent(patch.id(), _ -> new ArrayList<>()).add(i);
        pin(
            i,
            patch.condition() instanceof Condition.IfVersion(long wanted)
                ? wanted
                : TextPatches.NEVER,
            patch.vectors());
      }
    }
    return positions;
  }

  /**
   * Decides on a patch of an existing record; {@code merged} is empty if the patch does not fit it.
   */
  void plan(int position, RecordView record, Optional<byte[]> merged, Subject subject) {
    WriteItem.Patch patch = patches.get(position);
    NamedVector before = embedder.valueOf(record);
    Optional<float[]> vector = TextPatches.vectorOf(patch);
    Optional<String> old = StoredTexts.textIn(record.metadata());
    Optional<String> text = merged.flatMap(StoredTexts::textIn);
    boolean ofText = Embedding.isOfText(before);
    boolean hasVector = record.vector().length > 0;
    // A retry finds its own result under another version, and repeats its warning.
    if (merged.isPresent() && text.equals(old) && vector.isEmpty() && !ofText) {
      warn(subject, text.isPresent(), hasVector);
    }
    if (patch.condition() instanceof Condition.IfVersion(long wanted)
        && wanted != record.version()) {
      return;
    }
    if (merged.isEmpty()) {
      // It is refused, unless the record shrinks meanwhile. A pinned one would be tried forever.
      items.set(
          position,
          vector.isPresent()
              ? patch
              : patch.withVectors(with(patch, embedding.own(ByteString.EMPTY))));
      return;
    }
    if (vector.isPresent() && !StoredTexts.isCopy(vector.get(), record.vector())) {
      pin(position, record.version(), with(patch, embedding.own(WireBytes.of(vector.get()))));
      return;
    }
    pin(position, record.version(), NamedVectors.named(patch.vectors()));
    if (text.equals(old)) {
      return;
    }
    if (text.isPresent() && (ofText || (!hasVector && old.isEmpty()))) {
      embedder.add(position, text.get(), before, subject);
    } else if (ofText && embedding.column().getPassages()) {
      set(position, embedding.own(ByteString.EMPTY));
      warn(subject, /* hasText= */ false, /* hasVector= */ false);
    } else {
      if (ofText) {
        set(position, embedding.own(Embedding.firstVector(before)));
      }
      warn(subject, text.isPresent(), hasVector);
    }
  }

  /** Warns of a record that the patch leaves without the embedding of a text. */
  private void warn(Subject subject, boolean hasText, boolean hasVector) {
    if (hasVector) {
      String reason = hasText ? TextPatches.KEPT : TextPatches.ORPHANED;
      call.warnings().add(StoredTexts.VECTOR_MISMATCH, subject, reason);
    } else if (hasText || embedding.column().getPassages()) {
      call.warnings().add(Upserts.NO_VECTOR, subject, hasText ? TextPatches.WITHOUT : REMOVED);
    }
  }

  /** What to write, in the order of the patches. Blocks. */
  List<WriteItem> embed() {
    embedder.embed().forEach(this::set);
    return items;
  }

  private void pin(int position, long version, List<NamedVector> vectors) {
    write(position, Condition.ifVersion(version), vectors);
  }

  private void set(int position, NamedVector value) {
    write(position, items.get(position).condition(), with(patches.get(position), value));
  }

  private void write(int position, Condition condition, List<NamedVector> vectors) {
    WriteItem.Patch patch = patches.get(position);
    items.set(
        position,
        new WriteItem.Pinned(patch, patch.of(patch.id(), condition).withVectors(vectors)));
  }

  private static List<NamedVector> with(WriteItem.Patch patch, NamedVector value) {
    return Stream.concat(NamedVectors.named(patch.vectors()).stream(), Stream.of(value)).toList();
  }
}
