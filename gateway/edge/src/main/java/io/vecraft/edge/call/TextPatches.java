package io.vecraft.edge.call;

import io.vecraft.coordinator.read.ConsistencyLevel;
import io.vecraft.coordinator.read.GetRequestSpec;
import io.vecraft.coordinator.read.QueryProcessor;
import io.vecraft.coordinator.write.Condition;
import io.vecraft.coordinator.write.RecordText;
import io.vecraft.coordinator.write.WriteItem;
import io.vecraft.edge.limits.Limit;
import io.vecraft.index.metadata.MetadataException;
import io.vecraft.index.metadata.MetadataJson;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.RecordView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Patches that change the text of a record whose vector was made of it: the vector has to change
 * with it. Such a patch becomes a write of the whole record that holds only for the version which
 * was read; where that version is no longer current at the write's place in the order, the caller
 * prepares it again. Safe for concurrent use.
 */
final class TextPatches {
  /** A vector is that of a text from here on; a provider need not repeat itself exactly. */
  private static final double SAME = 0.99;

  /** No record has this version. */
  private static final long NEVER = 1;

  private final QueryProcessor query;
  private final TextEmbedder texts;
  private final Checks checks;
  private final int metadataBytesMax;

  TextPatches(QueryProcessor query, TextEmbedder texts, Checks checks) {
    this.checks = checks;
    this.metadataBytesMax =
        Math.max(checks.limits().getInt(Limit.METADATA_BYTES), MetadataJson.BYTES_MAX);
    this.query = query;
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
    var changed = new HashMap<String, String>();
    for (int i = 0; i < patches.size(); i++) {
      Optional<String> text = patches.get(i).text();
      // A patch that brings the default vector, or removes it, needs none made of its text.
      if (text.isPresent()
          && NamedVectors.find(patches.get(i).vectors(), NamedVectors.DEFAULT).isEmpty()) {
        changed.put(patches.get(i).id(), text.get());
      }
    }
    if (changed.isEmpty() || !texts.embeds(collection)) {
      return List.copyOf(patches);
    }
    var read = new ReadParams();
    read.level(ConsistencyLevel.STRONG);
    var current = new HashMap<String, RecordView>();
    query
        .get(
            new GetRequestSpec(
                collection, List.copyOf(changed.keySet()), Include.ALL, read.options(call)))
        .records()
        .forEach(record -> current.put(record.id(), record));
    Map<String, float[]> vectors = vectors(call, collection, changed, current);
    var items = new ArrayList<WriteItem>(patches.size());
    for (int i = 0; i < patches.size(); i++) {
      WriteItem.Patch patch = patches.get(i);
      String text = changed.get(patch.id());
      items.add(
          text == null
              ? patch
              : item(
                  patch, text, Optional.ofNullable(current.get(patch.id())), vectors, field.of(i)));
    }
    return items;
  }

  /** Names a field by the position of its patch. */
  @FunctionalInterface
  interface FieldAt {
    String of(int position);
  }

  /** The vectors of the texts that records have, and of those that they are to have. */
  private Map<String, float[]> vectors(
      Call call, String collection, Map<String, String> changed, Map<String, RecordView> current) {
    var wanted = new LinkedHashSet<String>();
    current.forEach((id, record) ->
        RecordText.in(record.metadata())
            .filter(old -> !old.isBlank())
            .ifPresent(old -> {
              wanted.add(old);
              wanted.add(embeddable(changed.getOrDefault(id, old)));
            }));
    current.values().stream()
        .filter(TextPatches::getsItsFirstText)
        .forEach(record -> wanted.add(embeddable(changed.getOrDefault(record.id(), ""))));
    wanted.removeIf(String::isBlank);
    var vectors = new HashMap<String, float[]>();
    if (!wanted.isEmpty()) {
      List<String> list = List.copyOf(wanted);
      float[][] made = texts.embedDocuments(call, collection, list, _ -> "metadata.text");
      for (int i = 0; i < made.length; i++) {
        vectors.put(list.get(i), made[i]);
      }
    }
    return vectors;
  }

  /** Empty for a text above the limit, which is refused only if its record needs its vector. */
  private String embeddable(String text) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    return bytes > checks.limits().get(Limit.TEXT_BYTES) ? "" : text;
  }

  private WriteItem item(
      WriteItem.Patch patch,
      String text,
      Optional<RecordView> current,
      Map<String, float[]> vectors,
      String field) {
    long version = current.map(RecordView::version).orElse(NEVER);
    if (patch.condition() instanceof Condition.IfVersion(long wanted) && wanted != version) {
      return patch; // refused at its place
    }
    Condition pinned = Condition.ifVersion(version);
    var unchanged = new WriteItem.Pinned(patch, patch.of(patch.id(), pinned));
    if (current.isEmpty()) {
      return unchanged;
    }
    RecordView record = current.get();
    Optional<byte[]> merged = merged(record, patch);
    if (merged.isEmpty()) {
      return patch; // refused as every such patch is, and not tried again
    }
    float[] old = vectors.get(RecordText.in(record.metadata()).orElse(""));
    boolean first = getsItsFirstText(record) && !text.isBlank();
    if (!first && (old == null || !same(old, record.vector()))) {
      return unchanged; // the vector is not that of the text
    }
    float[] vector = text.isBlank() ? null : vectors.get(checks.text(text, field + ".text"));
    if (vector == null) {
      throw Checks.invalid(
          "the vector of record "
              + patch.id()
              + " is made of its text, which cannot be empty; use upsert with a vector",
          field + ".text");
    }
    var named = NamedVectors.patched(record.vectors(), patch.vectors());
    return new WriteItem.Pinned(
        patch, new WriteItem.Upsert(patch.id(), vector, merged.get(), text, pinned, named));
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

  /** A record with neither a text nor a vector gets the vector of its first text. */
  private static boolean getsItsFirstText(RecordView record) {
    return record.vector().length == 0 && RecordText.in(record.metadata()).isEmpty();
  }

  private static boolean same(float[] a, float[] b) {
    if (a.length != b.length) {
      return false;
    }
    double dot = 0;
    double aa = 0;
    double bb = 0;
    for (int i = 0; i < a.length; i++) {
      dot += (double) a[i] * b[i];
      aa += (double) a[i] * a[i];
      bb += (double) b[i] * b[i];
    }
    return dot > 0 && dot >= SAME * Math.sqrt(aa * bb);
  }
}
