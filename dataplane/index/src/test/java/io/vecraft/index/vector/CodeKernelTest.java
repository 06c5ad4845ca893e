package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CodeKernelTest {
  private static final int ROWS = 6;

  private final Random random = TestVectors.random("code kernel");

  @ParameterizedTest
  @CsvSource({"16, 1", "112, 1e-42", "384, 1e-20", "528, 1e37", "1552, 1", "65536, 1", "48, 0"})
  void productsAreWithinHalfAUnitOfEachNumberAndEqualInJava(int length, float scale)
      throws Exception {
    float[] gaussian = TestVectors.gaussian(random, length);
    float[] largest = new float[length];
    Arrays.fill(largest, -scale);
    for (int i = 0; i < length; i++) {
      gaussian[i] *= scale;
    }
    try (RowStore store = RowStore.ofRows(new RowFormat("codes", length, true), ROWS)) {
      for (int row = 0; row < ROWS; row++) {
        for (int i = 0; i < length; i++) {
          store.setByte(row, i, row == 0 ? Byte.MIN_VALUE : (byte) random.nextInt());
        }
      }
      for (float[] query : new float[][] {gaussian, largest}) {
        float[] found = productsAndUnit(query, store);
        try (var _ = TestKernels.useJava()) {
          assertThat(productsAndUnit(query, store)).isEqualTo(found);
        }
        double unit = found[ROWS];
        for (int row = 0; row < ROWS; row++) {
          double exact = 0;
          for (int i = 0; i < length; i++) {
            exact += (double) query[i] * store.getByte(row, i);
          }
          assertThat(found[row] * unit).isCloseTo(exact, within(0.51 * unit * 128 * length));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(floats = {Float.NaN, Float.NEGATIVE_INFINITY})
  void aQueryThatIsNotFiniteHasNoUnit(float number) throws Exception {
    float[] query = TestVectors.gaussian(random, 32);
    query[19] = number;
    assertThat(new CodeKernel(32).query(query)).isNaN();
    try (var _ = TestKernels.useJava()) {
      assertThat(new CodeKernel(32).query(query)).isNaN();
    }
  }

  private static float[] productsAndUnit(float[] query, RowStore store) {
    var kernel = new CodeKernel(query.length);
    long[] rows = new long[ROWS];
    Arrays.setAll(rows, store::address);
    float[] found = new float[ROWS + 1];
    found[ROWS] = kernel.query(query);
    kernel.products(rows, 1, ROWS, found);
    found[0] = kernel.product(rows[0]);
    assertThat(kernel.product(rows[1])).isEqualTo(found[1]);
    return found;
  }
}
