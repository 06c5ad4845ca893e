package io.vecraft.storage.shard.state;

import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.shard.format.Floats;
import io.vecraft.storage.shard.format.Part;
import io.vecraft.storage.shard.format.ShardContents;
import io.vecraft.storage.shard.format.ShardShape;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A named dense vector: a slot is an ordinal in a graph that it has for itself. */
public record DenseValues(ShardVectors vectors) implements NamedValues {
  static DenseValues open(
      String name,
      ShardShape shape,
      VersionTable rows,
      RowOrdinals slots,
      Path directory,
      ShardContents contents)
      throws IOException {
    Part index = contents.require(ShardContents.VECTORS, name);
    return new DenseValues(
        ShardVectors.open(
            shape,
            rows,
            slots,
            directory,
            index.files(),
            contents.require(ShardContents.NEWEST, name).files(),
            Math.toIntExact(index.number(ShardContents.COUNT))));
  }

  @Override
  public long store(NamedVector vector, long before) {
    return vectors.storeUnlessSame((int) before, vector.getDense());
  }

  @Override
  public NamedVector.Builder read(long slot) {
    return NamedVector.newBuilder().setDense(Floats.bytes(vectors.read((int) slot)));
  }

  @Override
  public void index(int row, long slot, long before) {
    if (slot != SlotTable.NONE) {
      vectors.point((int) slot, row);
    }
  }

  @Override
  public Cut cut(String name, int rows) {
    int count = vectors.size();
    return (directory, generation) ->
        List.of(
            Part.required(
                ShardContents.NEWEST,
                name,
                Map.of(),
                vectors.writeNewest(directory, generation, count, rows)),
            Part.required(
                ShardContents.VECTORS,
                name,
                Map.of(ShardContents.COUNT, (long) count),
                vectors.writeIndex(directory, generation, count)));
  }

  @Override
  public long bytes() {
    return 0;
  }

  @Override
  public long offHeapBytes() {
    return vectors.offHeapBytes();
  }

  @Override
  public void close() {
    vectors.close();
  }
}
