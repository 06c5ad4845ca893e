package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both kernels against products of single numbers. */
class NibbleKernelTest {
  private final Random random = TestVectors.random("nibbles");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void productsAreExactUpToTheLargest(boolean isNative) {
    for (int length : new int[] {64, 192, 768, 4_416, 65_536}) {
      NibbleKernel kernel = kernel(isNative, length);
      int count = 7;
      int[][] codes = new int[count][];
      Arrays.setAll(
          codes, row -> random.ints(length, row == 0 ? 15 : 0, row == 1 ? 1 : 16).toArray());
      try (RowStore rows = RowStore.ofRows(new RowFormat("codes", length / 2, true), count)) {
        long[] addresses = new long[count];
        Arrays.setAll(addresses, row -> store(rows, row, codes[row]));
        int[] products = new int[count];

        float[] equal = new float[length];
        Arrays.fill(equal, -3);
        for (float[] query : List.of(TestVectors.gaussian(random, length), equal)) {
          float unit = kernel.query(query);
          kernel.products(addresses, 0, count, products);
          for (int row = 0; row < count; row++) {
            double expected = 0;
            for (int i = 0; i < length; i++) {
              expected += query[i] * (2.0 * codes[row][i] - 15);
            }
            assertThat((double) products[row] * unit)
                .isCloseTo(expected, within(30 * unit * Math.sqrt(length)));
          }
        }

        kernel.queryStored(addresses[2]);
        kernel.products(addresses, 3, count, products);
        for (int row = 3; row < count; row++) {
          int[] other = codes[row];
          assertThat(products[row])
              .isEqualTo(
                  IntStream.range(0, length)
                      .map(i -> (2 * codes[2][i] - 15) * (2 * other[i] - 15))
                      .sum());
        }
      }
    }
  }

  private static NibbleKernel kernel(boolean isNative, int length) {
    boolean available = NativeLibrary.AVAILABLE;
    System.setProperty("vecraft.native", Boolean.toString(isNative && available));
    try {
      return new NibbleKernel(length);
    } finally {
      System.clearProperty("vecraft.native");
    }
  }

  private static long store(RowStore rows, int row, int[] codes) {
    int words = codes.length / 4;
    for (int i = 0; i < codes.length; i++) {
      int at = 2 * (i % words) + i / words / 2;
      rows.setByte(row, at, (byte) (rows.getByte(row, at) | codes[i] << 4 * (i / words % 2)));
    }
    return rows.address(row);
  }
}
