package io.vecraft.storage.shard.state;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.vecraft.index.memory.ChunkEditor;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.memory.StoredFile;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * From an id to the newest row of its record: open addressing outside the heap, the ids themselves
 * being compared in the payload log. A slot holds 32 bits of hash and the row plus one.
 *
 * <p>One thread puts; readers take no lock. A reader may see a row that is newer than its stamp and
 * goes back from there.
 *
 * <p>A table that is half full gets a successor of twice the size, and each put moves a few slots
 * there. Invariants:
 *
 * <ul>
 *   <li>The table in use has all ids. Readers and checkpoints never see an unfinished successor.
 *   <li>The successor has the present entries of the slots below {@link #moved}, and no others.
 *   <li>An outgrown table does not change, and is freed only when no checkpoint writes it. A reader
 *       that is still in it then gets an exception, never freed memory, and starts again.
 * </ul>
 */
public final class IdTable implements AutoCloseable {
  private static final HashFunction HASH = Hashing.murmur3_32_fixed(0x7EC4AF7);
  private static final RowFormat FORMAT = new RowFormat("ids", Long.BYTES, false);
  private static final long LOW = 0xFFFF_FFFFL;

  /** A slot whose id had no row at the stamp of the checkpoint that it was read from. */
  private static final long HOLE = 1L << 32;

  private static final int SLOTS_MIN = 256;

  /** The slots that a put moves. A table so fills by one of as many parts while it is replaced. */
  static final int MOVED_PER_PUT = 64;

  private final VersionTable rows;
  private final PayloadLog payloads;

  private final List<Slots> outgrown = new CopyOnWriteArrayList<>();
  private final Set<Cut> openCuts = ConcurrentHashMap.newKeySet();

  private volatile Slots slots;
  private volatile @Nullable Slots successor;

  /** Used by the thread that puts. */
  private int moved;

  /** One table. {@code used} counts slots that are not empty. */
  private static final class Slots {
    final RowStore store;
    final int mask;
    volatile int used;

    Slots(RowStore store, int count, int used) {
      this.store = store;
      this.mask = count - 1;
      this.used = used;
    }

    /** The first slot, from that of the hash on, that holds an entry; 0 finds an empty one. */
    int slotOf(int hash, long entry) {
      int slot = hash & mask;
      while (store.getLong(slot, 0) != entry) {
        slot = (slot + 1) & mask;
      }
      return slot;
    }

    /** Replaces an entry, or fills an empty slot if {@code before} is 0; returns the slot. */
    int set(long before, long entry) {
      int slot = slotOf((int) (entry >>> 32), before);
      if (before == 0) {
        used = used + 1;
      }
      // What the row says must be seen by the thread that finds it.
      VarHandle.releaseFence();
      store.setLong(slot, 0, entry);
      return slot;
    }
  }

  private IdTable(VersionTable rows, PayloadLog payloads, Slots slots) {
    this.rows = rows;
    this.payloads = payloads;
    this.slots = slots;
  }

  static IdTable create(VersionTable rows, PayloadLog payloads) {
    return new IdTable(rows, payloads, empty(SLOTS_MIN));
  }

  static IdTable open(
      VersionTable rows,
      PayloadLog payloads,
      Path directory,
      List<StoredFile> files,
      int slots,
      int used)
      throws IOException {
    RowStore store = RowStore.open(FORMAT, directory, files, slots);
    return new IdTable(rows, payloads, new Slots(store, slots, used));
  }

  private static Slots empty(int count) {
    return new Slots(RowStore.ofRows(FORMAT, count), count, 0);
  }

  /** The newest row of an id, {@link VersionTable#NONE} if there was never one. */
  public int find(byte[] id) {
    int hash = HASH.hashBytes(id).asInt();
    while (true) {
      Slots in = slots;
      try {
        return find(in, hash, id);
      } catch (RuntimeException e) {
        if (in == slots) {
          throw e;
        }
      }
    }
  }

  private int find(Slots in, int hash, byte[] id) {
    for (int slot = hash & in.mask; ; slot = (slot + 1) & in.mask) {
      long entry = in.store.getLong(slot, 0);
      VarHandle.acquireFence();
      if (entry == 0) {
        return VersionTable.NONE;
      }
      int row = (int) (entry & LOW) - 1;
      if (row >= 0 && (int) (entry >>> 32) == hash && payloads.isOf(rows.payload(row), id)) {
        return row;
      }
    }
  }

  /**
   * Makes {@code row} the newest of an id.
   *
   * @param before what {@link #find} said
   */
  void put(byte[] id, int before, int row) {
    Slots in = slots;
    if (successor == null && before == VersionTable.NONE && (in.used + 1) * 2L > in.mask + 1) {
      successor = empty(Math.multiplyExact(in.mask + 1, 2));
      moved = 0;
    }
    int hash = HASH.hashBytes(id).asInt();
    long replaced = before == VersionTable.NONE ? 0 : entry(hash, before);
    int slot = in.set(replaced, entry(hash, row));
    Slots next = successor;
    if (next != null) {
      if (slot < moved) {
        next.set(replaced, entry(hash, row));
      }
      moveSome(in, next);
    }
  }

  private static long entry(int hash, int row) {
    return (long) hash << 32 | (row + 1) & LOW;
  }

  private void moveSome(Slots from, Slots to) {
    int count = from.mask + 1;
    // A restart loses the successor. The pace doubles for each part that the table has gained in
    // earlier attempts, so that it never fills up.
    int late = Math.max(0, from.used - count / 2) / (count / MOVED_PER_PUT);
    long end = Math.min(count, moved + ((long) MOVED_PER_PUT << late));
    for (; moved < end; moved++) {
      long entry = from.store.getLong(moved, 0);
      if ((entry & LOW) != 0) {
        to.set(0, entry);
      }
    }
    if (moved == count) {
      slots = to;
      successor = null;
      outgrown.add(from);
    }
  }

  /** The slots that have been moved to the last successor. */
  int moved() {
    return moved;
  }

  /** Freeing takes time in proportion to a table, so the thread of a checkpoint does it. */
  private synchronized void freeOutgrown() {
    for (Slots old : List.copyOf(outgrown)) {
      if (openCuts.stream().noneMatch(cut -> cut.slots == old)) {
        try {
          old.store.close();
          outgrown.remove(old);
        } catch (IllegalStateException _) {
          // A reader is verifying a block of its file. The next checkpoint frees the table.
        }
      }
    }
  }

  /** A table as a checkpoint takes it; it may be outgrown while it is written. */
  final class Cut implements AutoCloseable {
    private final Slots slots;

    private Cut(Slots slots) {
      this.slots = slots;
    }

    @Override
    public void close() {
      openCuts.remove(this);
      freeOutgrown();
    }

    /** Number of slots. */
    int count() {
      return slots.mask + 1;
    }

    /** At least the slots that are not empty in what has been written. */
    int used() {
      return slots.used;
    }
  }

  /** To be called by the applying thread or while it stands still. */
  Cut cut() {
    var cut = new Cut(slots);
    openCuts.add(cut);
    return cut;
  }

  /** Stores a table as it was when the shard had {@code count} rows. */
  List<StoredFile> write(Cut cut, Path directory, long generation, int count) throws IOException {
    var layout = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    ChunkEditor asOf =
        (copy, first, n) -> {
          boolean differs = false;
          for (long i = 0; i < n; i++) {
            // Read again: a copy made while a slot is set may hold half of it.
            long entry = cut.slots.store.getLong(first + i, 0);
            VarHandle.acquireFence();
            long then = asOf(entry, count);
            copy.set(layout, i * Long.BYTES, then);
            differs |= then != entry;
          }
          return differs;
        };
    return cut.slots.store.write(directory, generation, cut.count(), asOf);
  }

  private long asOf(long entry, int count) {
    int row = (int) (entry & LOW) - 1;
    if (row < count) {
      return entry;
    }
    while (row >= count) {
      row = rows.previous(row);
    }
    return row < 0 ? HOLE : entry((int) (entry >>> 32), row);
  }

  long offHeapBytes() {
    Slots next = successor;
    return slots.store.offHeapBytes()
        + (next == null ? 0 : next.store.offHeapBytes())
        + outgrown.stream().mapToLong(old -> old.store.offHeapBytes()).sum();
  }

  @Override
  public synchronized void close() {
    slots.store.close();
    Slots next = successor;
    if (next != null) {
      next.store.close();
    }
    outgrown.forEach(old -> old.store.close());
  }
}
