package io.vecraft.storage.shard.state;

import io.vecraft.index.filter.MetadataSchema;
import io.vecraft.index.metadata.MetadataIndex;
import io.vecraft.storage.shard.format.ShardShape;
import java.util.Optional;

/**
 * All memory of a shard.
 *
 * @param metadata as it was at the beginning; empty while no field is declared
 */
record ShardMemory(
    VersionTable rows,
    PayloadLog payloads,
    IdTable ids,
    ShardVectors vectors,
    VectorColumns named,
    Optional<MetadataIndex> metadata)
    implements AutoCloseable {

  static ShardMemory create(ShardShape shape) {
    VersionTable rows = VersionTable.create();
    PayloadLog payloads = PayloadLog.create();
    ShardVectors vectors = ShardVectors.create(shape.vectors(), rows, rows);
    vectors.define(shape);
    var named = new VectorColumns(rows);
    named.define(shape);
    return new ShardMemory(
        rows, payloads, IdTable.create(rows, payloads), vectors, named, metadata(shape.schema()));
  }

  /** An index if there is something to index. */
  static Optional<MetadataIndex> metadata(MetadataSchema schema) {
    return schema.fields().isEmpty() ? Optional.empty() : Optional.of(MetadataIndex.create(schema));
  }

  long offHeapBytes() {
    return rows.offHeapBytes()
        + payloads.offHeapBytes()
        + ids.offHeapBytes()
        + vectors.offHeapBytes()
        + named.offHeapBytes()
        + metadata.map(MetadataIndex::offHeapBytes).orElse(0L);
  }

  @Override
  public void close() {
    named.close();
    vectors.close();
    ids.close();
    payloads.close();
    rows.close();
  }
}
