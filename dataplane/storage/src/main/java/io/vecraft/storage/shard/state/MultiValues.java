package io.vecraft.storage.shard.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.shard.format.Floats;
import java.util.List;

/** A multivector: its rows one after the other. It has no index, and only scores given records. */
public record MultiValues(int dimension, ValueLog values) implements NamedValues {
  /** Whether a value has rows, all of them of the dimension and finite. */
  public boolean fits(NamedVector vector) {
    List<ByteString> rows = vector.getMultiList();
    return !rows.isEmpty() && rows.stream().allMatch(row -> Floats.fit(row, dimension));
  }

  @Override
  public long store(NamedVector vector, long before) {
    if (!fits(vector)) {
      return SlotTable.NONE;
    }
    int rowBytes = dimension * Float.BYTES;
    byte[] value = new byte[vector.getMultiCount() * rowBytes];
    for (int i = 0; i < vector.getMultiCount(); i++) {
      vector.getMulti(i).copyTo(value, i * rowBytes);
    }
    return values.store(value, before);
  }

  @Override
  public NamedVector.Builder read(long slot) {
    byte[] value = values.log().read(slot);
    int rowBytes = dimension * Float.BYTES;
    var vector = NamedVector.newBuilder();
    for (int at = 0; at < value.length; at += rowBytes) {
      vector.addMulti(UnsafeByteOperations.unsafeWrap(value, at, rowBytes));
    }
    return vector;
  }

  @Override
  public void index(int row, long slot, long before) {}

  @Override
  public Cut cut(String name, int rows) {
    return values.cut(name);
  }

  @Override
  public long bytes() {
    return values.log().size();
  }

  @Override
  public long offHeapBytes() {
    return values.log().offHeapBytes();
  }

  @Override
  public void close() {
    values.close();
  }
}
