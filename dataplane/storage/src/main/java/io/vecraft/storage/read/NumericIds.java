package io.vecraft.storage.read;

import io.vecraft.journal.api.Tenants;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/**
 * The order of ids in which numbers come first, by value, and the others follow by their bytes. A
 * number is an unsigned one of 64 bits, in digits without a leading zero.
 */
public final class NumericIds {
  /** Of ids in UTF-8. */
  public static final Comparator<byte[]> BYTES = (a, b) -> compare(a, b, 0);

  /** Of stored ids, tenant by tenant. What those of a tenant begin with precedes all of them. */
  public static final Comparator<byte[]> OF_TENANTS = NumericIds::compareStored;

  public static final Comparator<String> TEXTS = Comparator.comparing(NumericIds::utf8, BYTES);

  private static final byte[] LARGEST = utf8(Long.toUnsignedString(-1));
  private static final int NO_NUMBER = Integer.MAX_VALUE;

  private NumericIds() {}

  private static byte[] utf8(String id) {
    return id.getBytes(StandardCharsets.UTF_8);
  }

  private static int compareStored(byte[] a, byte[] b) {
    for (int i = 0; i < Math.min(a.length, b.length) && a[i] == b[i]; i++) {
      if (a[i] == Tenants.SEPARATOR) {
        return compare(a, b, i + 1);
      }
    }
    return Arrays.compareUnsigned(a, b);
  }

  /** The ids are equal before {@code from}. Numbers of one length are ordered by their bytes. */
  private static int compare(byte[] a, byte[] b, int from) {
    int lengths = Integer.compare(digits(a, from), digits(b, from));
    return lengths != 0 ? lengths : Arrays.compareUnsigned(a, b);
  }

  private static int digits(byte[] id, int from) {
    int length = id.length - from;
    if (length > LARGEST.length || (length > 1 && id[from] == '0')) {
      return NO_NUMBER;
    }
    for (int i = from; i < id.length; i++) {
      if (id[i] < '0' || id[i] > '9') {
        return NO_NUMBER;
      }
    }
    boolean tooLarge =
        length == LARGEST.length && Arrays.compare(id, from, id.length, LARGEST, 0, length) > 0;
    return tooLarge ? NO_NUMBER : length;
  }
}
