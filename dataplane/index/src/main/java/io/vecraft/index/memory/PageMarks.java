package io.vecraft.index.memory;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;

/**
 * Which pages of a chunk differ from its files. A mark is a byte, so that writers need no atomic
 * operation. A writer marks after it has changed a page, and a checkpoint clears before it copies:
 * so a change is in the copy, or marked, or both.
 */
final class PageMarks {
  private static final MemorySegment UNMARKED = MemorySegment.ofArray(new byte[4096]);

  /** Of rows that do not change once they are stored: nothing is ever marked. */
  static final PageMarks NONE = new PageMarks(MemorySegment.NULL);

  private final MemorySegment marks;

  private PageMarks(MemorySegment marks) {
    this.marks = marks;
  }

  static PageMarks of(Arena arena, int pages) {
    return new PageMarks(NativeMemory.allocate(arena, pages));
  }

  void mark(int page) {
    if (page < marks.byteSize()) {
      marks.set(JAVA_BYTE, page, (byte) 1);
    }
  }

  void clear(int page) {
    // Memory that is never written is not committed.
    if (page < marks.byteSize() && marks.get(JAVA_BYTE, page) != 0) {
      marks.set(JAVA_BYTE, page, (byte) 0);
    }
  }

  /** The marked ones among the first pages. */
  BitSet marked(int pages) {
    var marked = new BitSet();
    long page = 0;
    long end = Math.min(pages, marks.byteSize());
    while (page < end) {
      long length = Math.min(UNMARKED.byteSize(), end - page);
      long first = MemorySegment.mismatch(marks, page, page + length, UNMARKED, 0, length);
      if (first < 0) {
        page += length;
      } else {
        marked.set((int) (page + first));
        page += first + 1;
      }
    }
    return marked;
  }
}
