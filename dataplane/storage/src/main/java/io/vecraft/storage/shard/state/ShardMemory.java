package io.vecraft.storage.shard.state;

import io.vecraft.storage.shard.format.ShardShape;

/** The memory of a shard that has to be freed. */
record ShardMemory(
    VersionTable rows, PayloadLog payloads, IdTable ids, ShardVectors vectors, VectorColumns named)
    implements AutoCloseable {

  static ShardMemory create(ShardShape shape) {
    VersionTable rows = VersionTable.create();
    PayloadLog payloads = PayloadLog.create();
    ShardVectors vectors = ShardVectors.create(shape.vectors(), rows, rows);
    vectors.define(shape);
    var named = new VectorColumns(rows);
    named.define(shape);
    return new ShardMemory(rows, payloads, IdTable.create(rows, payloads), vectors, named);
  }

  long offHeapBytes() {
    return rows.offHeapBytes()
        + payloads.offHeapBytes()
        + ids.offHeapBytes()
        + vectors.offHeapBytes()
        + named.offHeapBytes();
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
