package io.vecraft.index.vector;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.vecraft.index.memory.OffHeap;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * The vectors that a walk has seen: those whose byte is the walk's epoch. All indexes of a process
 * share their marks, so there are as many as walks have run at once. One thread at a time.
 *
 * <p>Those of small indexes are in an array, which is faster until the code is compiled. Larger
 * ones are outside the heap, so that its size does not depend on that of the shards.
 *
 * <p>An epoch returns after 255 walks. No walk clears all marks: each clears every 255th block,
 * beginning with that of its epoch. Invariant: when a walk begins, no mark has its epoch, because
 * every block has been cleared since the last walk with that epoch.
 */
final class Marks {
  static final int IN_HEAP_MAX = 1 << 20;

  static final int EPOCHS = 255;
  static final int BLOCK_BYTES = 16 << 10;

  private static final int SPARE_MIN = 1 << 10;
  private static final byte[] NO_ARRAY = {};
  private static final Deque<Marks> IDLE = new ConcurrentLinkedDeque<>();

  /** The same memory as {@link #all}, or empty. */
  private byte[] array = new byte[SPARE_MIN];

  private MemorySegment all = MemorySegment.ofArray(array);
  private @Nullable Arena arena;

  /** The largest room of the walks since the first epoch. */
  private int used;

  /** The same for the 255 walks before. Marks beyond both are zero. */
  private int usedBefore;

  /** Marks that this walk may set without growing. */
  private int room;

  private byte epoch;

  /** Takes one, to be given back. The last one used is the most likely to be in a cache. */
  static Marks borrow() {
    Marks idle = IDLE.pollFirst();
    return idle == null ? new Marks() : idle;
  }

  void giveBack() {
    IDLE.addFirst(this);
  }

  /** Forgets what was seen. */
  void newWalk(int size) {
    epoch++;
    if (epoch == 0) {
      usedBefore = used;
      used = 0;
      epoch = 1;
    }
    // Growing now needs no copy, unlike growing for vectors that are appended during the walk.
    if (size + SPARE_MIN + (size >>> 4) > all.byteSize()) {
      used = 0;
      usedBefore = 0;
      grow(size + SPARE_MIN);
    }
    int end = Math.max(used, usedBefore);
    int first = (Byte.toUnsignedInt(epoch) - 1) * BLOCK_BYTES;
    for (int at = first; at < end; at += EPOCHS * BLOCK_BYTES) {
      all.asSlice(at, Math.min(BLOCK_BYTES, end - at)).fill((byte) 0);
    }
    makeRoom(size);
  }

  /** Marks a vector as seen: 1 if that is for the first time in this walk, else 0. */
  int see(int ordinal) {
    if (ordinal >= room) {
      // Appended since the walk began.
      makeRoom(ordinal + 1);
    }
    // Nobody can guess which have been seen: arithmetic instead of a branch.
    int difference = get(ordinal) ^ epoch;
    if (ordinal < array.length) {
      array[ordinal] = epoch;
    } else {
      all.set(JAVA_BYTE, ordinal, epoch);
    }
    return (difference | -difference) >>> (Integer.SIZE - 1);
  }

  /** Whether a vector was seen in this walk. */
  boolean seen(int ordinal) {
    return ordinal < room && get(ordinal) == epoch;
  }

  /** 1 for a vector that was not seen in this walk; 0 if it was, or if the ordinal is -1. */
  int unseen(int ordinal) {
    if (ordinal < 0 || ordinal >= room) {
      return ordinal < 0 ? 0 : 1;
    }
    int difference = get(ordinal) ^ epoch;
    return (difference | -difference) >>> (Integer.SIZE - 1);
  }

  private byte get(int ordinal) {
    return ordinal < array.length ? array[ordinal] : all.get(JAVA_BYTE, ordinal);
  }

  /** For native code: a byte for each ordinal below {@link #room}, and perhaps more. */
  MemorySegment segment() {
    return all;
  }

  /** Above all ordinals that existed when the walk began; at least 1. */
  int room() {
    return room;
  }

  byte epoch() {
    return epoch;
  }

  private void makeRoom(int size) {
    room = size + SPARE_MIN;
    if (room > all.byteSize()) {
      grow(room);
    }
    used = Math.max(used, room);
  }

  /** Keeps the marks of the present walk, and perhaps others. */
  @SuppressWarnings("MustBeClosedChecker") // The marks keep the arena beyond this call.
  private void grow(int needed) {
    int bytes = needed + (needed >>> 2);
    MemorySegment before = all.asSlice(0, used);
    Arena outgrown = arena;
    if (bytes <= IN_HEAP_MAX) {
      array = new byte[bytes];
      all = MemorySegment.ofArray(array);
    } else {
      arena = Arena.ofShared();
      all = OffHeap.allocateLazily(arena, bytes);
      array = NO_ARRAY;
    }
    all.copyFrom(before);
    if (outgrown != null) {
      outgrown.close();
    }
  }
}
