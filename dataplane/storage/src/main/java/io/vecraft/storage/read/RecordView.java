package io.vecraft.storage.read;

import com.google.common.collect.Iterables;
import io.vecraft.journal.api.Embedding;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * A record at one stamp.
 *
 * @param id id of the record
 * @param version stamp of the write that made this version
 * @param metadata JSON object in UTF-8; empty when not included
 * @param vector empty when not included or the record has none
 * @param vectors the named vectors in the order of their names; empty when not included. From a
 *     shard they include the columns of embeddings
 * @param embeddings from a coordinator, in a collection with columns: one entry for each of {@link
 *     Embedding#all}, which may have no value. In any collection they may end with {@link
 *     Embedding#OUTLIVED_TEXT}
 */
public record RecordView(
    String id,
    long version,
    byte[] metadata,
    float[] vector,
    List<NamedVector> vectors,
    List<NamedVector> embeddings) {
  /** What a record takes on the heap without its contents. */
  private static final int OWN_BYTES = 128;

  /** The order of a scroll: by the UTF-8 bytes of the id. */
  public static final Comparator<RecordView> BY_ID =
      Comparator.comparing(r -> r.id().getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

  /** A record as a shard has it. */
  public RecordView(
      String id, long version, byte[] metadata, float[] vector, List<NamedVector> vectors) {
    this(id, version, metadata, vector, vectors, List.of());
  }

  /** A record without named vectors. */
  public RecordView(String id, long version, byte[] metadata, float[] vector) {
    this(id, version, metadata, vector, List.of());
  }

  /** About what it takes on the heap. */
  public long heapBytes() {
    return OWN_BYTES + id.length() + metadata.length + vectorBytes();
  }

  /** About the bytes of all its vectors. */
  public long vectorBytes() {
    long bytes = (long) vector.length * Float.BYTES;
    for (NamedVector named : Iterables.concat(vectors, embeddings)) {
      bytes += named.getSerializedSize();
    }
    return bytes;
  }

  /** The passages of its text in the serving embedding. */
  public List<PassageVector> passages() {
    return !embeddings.isEmpty() && Embedding.isOfText(embeddings.getFirst())
        ? embeddings.getFirst().getPassagesList()
        : List.of();
  }

  /** Whether its vector was made of a text that it no longer has. */
  public boolean hasOutlivedItsText() {
    return !embeddings.isEmpty() && Embedding.namesMark(embeddings.getLast().getName());
  }

  /** Whether it waits for the vectors of its text in the serving embedding. */
  public boolean isPending() {
    return !embeddings.isEmpty() && embeddings.getFirst().getPending();
  }
}
