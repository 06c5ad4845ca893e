package io.vecraft.edge.text;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.index.text.PassageSplitter;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The value of one text in one embedding, while some vectors may be missing. For one thread. */
public final class PassageDraft {
  /** The offsets and the hash of a passage in the journal, at most. */
  private static final int SPAN_BYTES = 32;

  private final Embedding embedding;
  private final List<PassageVector> passages = new ArrayList<>();
  private final Map<Long, String> missing = new LinkedHashMap<>();

  /**
   * Splits a text that is not blank.
   *
   * @param stored any value of the same embedding; passages with the same text keep its vectors
   */
  public PassageDraft(
      Embedding embedding,
      PassageSplitter splitter,
      String text,
      NamedVector stored,
      Deadline deadline) {
    this.embedding = embedding;
    var known = new HashMap<Long, ByteString>();
    stored.getPassagesList().forEach(passage -> known.put(passage.getHash(), passage.getVector()));
    List<PassageSplitter.Span> spans =
        splitter.split(text, () -> deadline.check("splitting a text into passages"));
    int units = 0;
    int codePoints = 0;
    for (PassageSplitter.Span span : spans) {
      int start = codePoints + text.codePointCount(units, span.start());
      codePoints = start + text.codePointCount(span.start(), span.end());
      units = span.end();
      String part = text.substring(span.start(), span.end());
      // A short text gets the vector that it has without passages, so it keeps its white space.
      if (spans.size() == 1
          && (part.equals(text) || splitter.counter().applyAsInt(text) <= splitter.wholeTokens())) {
        part = text;
      }
      long hash = hash(part);
      passages.add(
          PassageVector.newBuilder()
              .setStart(start)
              .setEnd(codePoints)
              .setHash(hash)
              .setVector(known.getOrDefault(hash, ByteString.EMPTY))
              .build());
      if (!known.containsKey(hash)) {
        missing.put(hash, part);
      }
    }
  }

  /** Identifies the text of a passage within its record; never 0. */
  public static long hash(String text) {
    long hash = Hashing.sha256().hashUnencodedChars(text).asLong();
    return hash == 0 ? 1 : hash;
  }

  /** The texts that have to be embedded, each once. */
  public List<String> missing() {
    return List.copyOf(missing.values());
  }

  /** The size of the value, at most. */
  public long bytes() {
    return passages.size() * (SPAN_BYTES + (long) embedding.column().getDimension() * Float.BYTES);
  }

  /** The value, given the vector of each {@link #missing} text. */
  public NamedVector value(Map<String, float[]> made) {
    var value = NamedVector.newBuilder().setName(embedding.name());
    for (PassageVector passage : passages) {
      String text = missing.get(passage.getHash());
      value.addPassages(
          text == null
              ? passage
              : passage.toBuilder()
                  .setVector(WireBytes.of(Objects.requireNonNull(made.get(text))))
                  .build());
    }
    return embedding.isColumn() ? value.build() : embedding.own(value.getPassages(0).getVector());
  }
}
