package io.vecraft.edge.write;

import io.vecraft.coordinator.request.Condition;
import io.vecraft.edge.text.StoredTexts;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.storage.rpc.WireBytes;
import java.util.List;
import java.util.Optional;

/**
 * A record as a client writes it. {@link RequestedRecords} says what its parts mean in a
 * collection.
 *
 * @param path of the record in the request, for messages
 * @param id empty when one is to be made
 * @param vector the default one
 * @param vectors the named ones; an empty list differs from an omitted field
 * @param metadata a JSON object in UTF-8; empty for none
 * @param condition what must hold
 * @param passages of its text, as they were read; the vector is that of the first
 * @param embedLater whether it may be stored before the vectors of its text are made
 */
public record RecordParams(
    String path,
    String id,
    Optional<float[]> vector,
    Optional<List<NamedVector>> vectors,
    Optional<String> text,
    byte[] metadata,
    Condition condition,
    List<PassageVector> passages,
    boolean embedLater) {
  /** A client that has read a record and changed its vector means that vector, not the passages. */
  public RecordParams {
    if (!passages.isEmpty()) {
      float[] first = WireBytes.floats(passages.getFirst().getVector());
      vector = vector.or(() -> Optional.of(first));
      passages = StoredTexts.isCopy(vector.orElseThrow(), first) ? passages : List.of();
    }
  }

  /** A record without passages. */
  public RecordParams(
      String path,
      String id,
      Optional<float[]> vector,
      Optional<List<NamedVector>> vectors,
      Optional<String> text,
      byte[] metadata,
      Condition condition) {
    this(path, id, vector, vectors, text, metadata, condition, List.of(), false);
  }
}
