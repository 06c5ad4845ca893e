package io.vecraft.storage.read;

import io.vecraft.proto.journal.NamedVector;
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
 * @param vectors the named vectors in the order of their names; empty when not included
 */
public record RecordView(
    String id, long version, byte[] metadata, float[] vector, List<NamedVector> vectors) {
  /** The order of a scroll: by the UTF-8 bytes of the id. */
  public static final Comparator<RecordView> BY_ID =
      Comparator.comparing(r -> r.id().getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

  /** A record without named vectors. */
  public RecordView(String id, long version, byte[] metadata, float[] vector) {
    this(id, version, metadata, vector, List.of());
  }

  /** About the bytes of all its vectors. */
  public long vectorBytes() {
    long bytes = (long) vector.length * Float.BYTES;
    for (NamedVector named : vectors) {
      bytes += named.getSerializedSize();
    }
    return bytes;
  }
}
