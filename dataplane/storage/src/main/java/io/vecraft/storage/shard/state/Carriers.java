package io.vecraft.storage.shard.state;

import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import java.lang.invoke.VarHandle;

/**
 * For each version that got a vector after it was written, the later row that carries its slot. So
 * slots are only appended, and a checkpoint or a copy that has passed the version misses nothing.
 * It is in no file, because the carrying rows name their versions.
 *
 * <p>One thread sets; readers take no lock.
 */
final class Carriers implements AutoCloseable {
  private static final RowFormat FORMAT = new RowFormat("carriers", Integer.BYTES, false);
  private static final int STEP = 1024;

  private final RowStore store = RowStore.create(FORMAT);
  private volatile int end;
  private volatile int last = VersionTable.NONE;

  /** The row that carries the slot of a version, or {@link VersionTable#NONE}. */
  int of(int version) {
    if (version < 0 || version >= end) {
      return VersionTable.NONE;
    }
    int carrier = store.getInt(version, 0) - 1;
    VarHandle.acquireFence();
    return carrier;
  }

  void set(int version, int carrier) {
    assert version < carrier && of(version) == VersionTable.NONE
        : "row " + carrier + " cannot carry the slot of row " + version;
    if (store.capacity() <= version) {
      store.ensure((long) version + STEP);
    }
    last = carrier;
    VarHandle.releaseFence();
    store.setInt(version, 0, carrier + 1);
    end = Math.max(end, version + 1);
  }

  /** The newest row that carries a slot. */
  int last() {
    return last;
  }

  boolean isEmpty() {
    return end == 0;
  }

  long offHeapBytes() {
    return store.offHeapBytes();
  }

  @Override
  public void close() {
    store.close();
  }
}
