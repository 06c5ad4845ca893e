package io.vecraft.index.metadata;

import java.util.Arrays;

/** A keyword in UTF-8, which is mostly compared by its first eight bytes alone. Immutable. */
final class Term implements Comparable<Term> {
  final byte[] bytes;

  /** The first bytes as an unsigned number, filled up with zeros. */
  final long head;

  Term(byte[] bytes) {
    long first = 0;
    for (int i = 0; i < Math.min(bytes.length, Long.BYTES); i++) {
      first |= Byte.toUnsignedLong(bytes[i]) << (Long.SIZE - Byte.SIZE * (i + 1));
    }
    this.bytes = bytes;
    this.head = first;
  }

  @Override
  public int compareTo(Term other) {
    return head != other.head
        ? Long.compareUnsigned(head, other.head)
        : Arrays.compareUnsigned(bytes, other.bytes);
  }
}
