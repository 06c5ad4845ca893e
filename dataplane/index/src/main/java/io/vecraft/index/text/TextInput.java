package io.vecraft.index.text;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Optional;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.RandomAccessInput;
import org.jspecify.annotations.Nullable;

/** Reads a {@link TextFile} or a part of it. Used by one thread; clones are independent. */
final class TextInput extends IndexInput implements RandomAccessInput {
  private static final ValueLayout.OfByte BYTE = ValueLayout.JAVA_BYTE;
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private final MemorySegment data;

  /** Null in clones and slices: Lucene need not close them. */
  private @Nullable TextFile owned;

  private long position;

  TextInput(String name, MemorySegment data, @Nullable TextFile owned) {
    super(name);
    this.data = data;
    this.owned = owned;
  }

  @Override
  public byte readByte() {
    return data.get(BYTE, position++);
  }

  @Override
  public short readShort() {
    return data.get(SHORT, take(Short.BYTES));
  }

  @Override
  public int readInt() {
    return data.get(INT, take(Integer.BYTES));
  }

  @Override
  public long readLong() {
    return data.get(LONG, take(Long.BYTES));
  }

  @Override
  public void readBytes(byte[] into, int offset, int length) {
    MemorySegment.copy(data, BYTE, take(length), into, offset, length);
  }

  @Override
  public void readInts(int[] into, int offset, int length) {
    MemorySegment.copy(data, INT, take((long) length * Integer.BYTES), into, offset, length);
  }

  @Override
  public void readLongs(long[] into, int offset, int length) {
    MemorySegment.copy(data, LONG, take((long) length * Long.BYTES), into, offset, length);
  }

  private long take(long bytes) {
    long at = position;
    position = at + bytes;
    return at;
  }

  @Override
  public byte readByte(long at) {
    return data.get(BYTE, at);
  }

  @Override
  public short readShort(long at) {
    return data.get(SHORT, at);
  }

  @Override
  public int readInt(long at) {
    return data.get(INT, at);
  }

  @Override
  public long readLong(long at) {
    return data.get(LONG, at);
  }

  @Override
  public void prefetch(long offset, long length) {}

  @Override
  public Optional<Boolean> isLoaded() {
    return Optional.empty();
  }

  @Override
  public long getFilePointer() {
    return position;
  }

  @Override
  public void seek(long to) throws IOException {
    if (to > data.byteSize()) {
      throw new EOFException("position " + to + " is beyond the end of " + this);
    }
    position = to;
  }

  @Override
  public long length() {
    return data.byteSize();
  }

  @Override
  public TextInput slice(String description, long offset, long length) {
    return new TextInput(description, data.asSlice(offset, length), null);
  }

  @Override
  public TextInput clone() {
    var clone = (TextInput) super.clone();
    clone.owned = null;
    return clone;
  }

  @Override
  public void close() {
    if (owned != null) {
      owned.release();
      owned = null;
    }
  }
}
