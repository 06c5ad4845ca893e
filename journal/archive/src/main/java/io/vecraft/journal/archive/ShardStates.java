package io.vecraft.journal.archive;

import com.google.protobuf.ByteString;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Upsert;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** The shards of a running database, as a full backup reads them. Not thread-safe. */
public interface ShardStates extends AutoCloseable {
  /**
   * A shard at a timestamp at which the journal is closed. It stays readable until {@link #close}.
   *
   * @param progress is run while the call waits, and throws to end it
   * @throws io.vecraft.common.error.VecraftException if no replica has that state
   */
  State open(long collectionId, int shard, long stamp, Runnable progress);

  @Override
  void close();

  /** A record of the database, and the timestamp of the write that made it. */
  record Version(long stamp, Upsert record) {
    /** From what a shard has of it. */
    public static Version of(
        long stamp, String id, byte[] metadata, float[] vector, List<NamedVector> named) {
      ByteBuffer bytes =
          ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      bytes.asFloatBuffer().put(vector);
      return new Version(
          stamp,
          Upsert.newBuilder()
              .setId(id)
              .setVector(ByteString.copyFrom(bytes))
              .addAllNamedVectors(named)
              .setMetadata(ByteString.copyFrom(metadata))
              .build());
    }
  }

  /** A shard at one timestamp. */
  interface State {
    /** How many operations were applied to it, without one for each of its records. */
    long replacedOperations();

    /**
     * The next records whose versions were written to a partition, by ascending version.
     *
     * @param from version
     * @param skip records of that version which are left out
     * @param bytes at least one record is returned, if there is one
     * @param contents whether vectors and metadata are needed
     */
    List<Version> read(int partition, long from, int skip, int bytes, boolean contents);
  }
}
