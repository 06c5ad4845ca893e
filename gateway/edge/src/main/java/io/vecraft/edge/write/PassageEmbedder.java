package io.vecraft.edge.write;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.CallWarnings.Subject;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.text.PassageDraft;
import io.vecraft.edge.text.TextEmbedder;
import io.vecraft.index.text.PassageSplitter;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.read.NamedVectors;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Makes the values of one write's texts in one embedding. All are split and measured before the
 * first is embedded. For one thread.
 */
final class PassageEmbedder {
  /** What an operation takes in the journal besides its id, metadata and vectors, at most. */
  private static final int OPERATION_BYTES = 128;

  private record Text(PassageDraft draft, boolean isKept, Subject subject) {}

  private final TextEmbedder texts;
  private final Checks checks;
  private final Call call;
  private final String collection;
  private final Embedding embedding;
  private final Supplier<PassageSplitter> splitter;
  private final SortedMap<Integer, Text> added = new TreeMap<>();
  private final SortedMap<Integer, NamedVector> values = new TreeMap<>();
  private long bytes;

  PassageEmbedder(
      TextEmbedder texts, Checks checks, Call call, String collection, Embedding embedding) {
    this.texts = texts;
    this.checks = checks;
    this.call = call;
    this.collection = collection;
    this.embedding = embedding;
    // A write without a text needs no model.
    this.splitter = Suppliers.memoize(() -> texts.splitter(call, embedding));
  }

  /** The value that a record has in this embedding; it may be empty. */
  NamedVector valueOf(RecordView record) {
    return NamedVectors.find(record.embeddings(), embedding.name())
        .orElseGet(() -> embedding.own(WireBytes.of(record.vector())));
  }

  Embedding embedding() {
    return embedding;
  }

  /** Whether a text has more than one passage. */
  boolean splits(String text) {
    return embedding.column().getPassages()
        && splitter
                .get()
                .split(text, () -> call.deadline().check("splitting a text into passages"))
                .size()
            > 1;
  }

  /** Gives the record at a position a value that needs no model. */
  void put(int position, NamedVector value) {
    values.put(position, value);
    bytes += value.getSerializedSize();
  }

  void remove(int position) {
    put(position, embedding.own(ByteString.EMPTY));
  }

  /** Counts the other parts of a record towards the size of the write. */
  void count(String id, byte[] metadata, List<NamedVector> vectors) {
    bytes +=
        OPERATION_BYTES
            + 3L * id.length()
            + metadata.length
            + vectors.stream().mapToLong(NamedVector::getSerializedSize).sum();
  }

  /**
   * Adds the text of the record at a position.
   *
   * @param isKept whether the record stores the text; otherwise its passages get no places
   * @param stored its present value, whose vectors are used again
   */
  void add(int position, String text, boolean isKept, NamedVector stored, Subject subject) {
    var draft =
        new PassageDraft(
            embedding, splitter.get(), checks.text(text, subject.field()), stored, call.deadline());
    added.put(position, new Text(draft, isKept, subject));
    bytes += draft.bytes();
    checkSize(subject);
  }

  private void checkSize(Subject subject) {
    long limit = checks.limits().get(Limit.PASSAGE_BYTES);
    if (embedding.column().getPassages() && bytes > limit) {
      throw new VecraftException(
          ErrorCode.LIMIT_EXCEEDED,
          "with the vectors of its passages the write has at least %d bytes, the limit is %d (--max-passage-bytes): send fewer or shorter texts at a time"
              .formatted(bytes, limit),
          subject.field());
    }
  }

  /** The values by position. A text that several records have is embedded once. Blocks. */
  Map<Integer, NamedVector> embed() {
    var subjects = new LinkedHashMap<String, List<Subject>>();
    for (Text text : added.values()) {
      checkSize(text.subject);
      text.draft
          .missing()
          .forEach(
              part -> subjects.computeIfAbsent(part, _ -> new ArrayList<>()).add(text.subject));
    }
    List<String> parts = List.copyOf(subjects.keySet());
    float[][] vectors =
        texts.embedDocuments(
            call, collection, embedding.json(), parts, List.copyOf(subjects.values())::get);
    var made = new HashMap<String, float[]>();
    for (int i = 0; i < vectors.length; i++) {
      made.put(parts.get(i), vectors[i]);
    }
    added.forEach((position, text) -> {
      NamedVector.Builder value = text.draft.value(made).toBuilder();
      if (!text.isKept) {
        value.getPassagesBuilderList().forEach(passage -> passage.clearStart().clearEnd());
      }
      values.put(position, value.build());
    });
    return values;
  }
}
