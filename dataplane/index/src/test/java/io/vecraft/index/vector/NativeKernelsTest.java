package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.index.memory.AllMemory;
import io.vecraft.index.memory.RowFormat;
import io.vecraft.index.memory.RowStore;
import io.vecraft.index.vector.NativeKernels.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import jdk.incubator.vector.FloatVector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The native distances and query tables have the bits of those in Java. */
class NativeKernelsTest {
  private static final int ROWS = 11;
  private static final int JAVA_LANES = FloatVector.SPECIES_PREFERRED.length();

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  @ParameterizedTest
  @ValueSource(ints = {16, 48, 384, 1552})
  void distancesHaveTheSameBits(int length) {
    if (!TestKernels.hasNative()) {
      return;
    }
    float[] query = TestVectors.gaussian(random, length);
    try (RowStore store = RowStore.ofRows(new RowFormat("rows", 4 * length, true), ROWS)) {
      long[] rows = new long[ROWS];
      for (int row = 0; row < ROWS; row++) {
        rows[row] = store.address(row);
        for (int i = 0; i < length; i++) {
          store.setFloat(row, 4 * i, (float) random.nextGaussian());
        }
      }
      for (Kind kind : Kind.values()) {
        assertThat(inJava(kind, query, rows)).isEqualTo(model(kind, JAVA_LANES, query, rows));
        for (int lanes : new int[] {8, 16}) {
          float[] expected = model(kind, lanes, query, rows);
          assertThat(NativeKernels.row(kind, lanes, query, rows[0])).isEqualTo(expected[0]);
          for (int to = 1; to <= ROWS; to++) {
            float[] found = new float[ROWS];
            NativeKernels.rows(kind, lanes, query, rows, 1, to, found);
            float[] wanted = new float[ROWS];
            System.arraycopy(expected, 1, wanted, 1, to - 1);
            assertThat(found).as("%s, %d lanes", kind, lanes).isEqualTo(wanted);
          }
        }
      }
      float[] expected = new float[length];
      float[] found = new float[length];
      JavaKernels.widenRow(rows[0], expected);
      Kernels.widenRow(rows[0], found);
      assertThat(found).isEqualTo(expected);
      JavaKernels.scaleRow(rows[0], 0.3f, expected);
      Kernels.scaleRow(rows[0], 0.3f, found);
      assertThat(found).isEqualTo(expected);
      assertThat(Kernels.dot(query, found))
          .isEqualTo(
              model(Kernels.LANES, length, (i, sum) -> Math.fma(query[i], expected[i], sum)));
      assertThat(JavaKernels.dot(query, found, length))
          .isEqualTo(model(JAVA_LANES, length, (i, sum) -> Math.fma(query[i], expected[i], sum)));
      assertThat(Kernels.sum(query))
          .isEqualTo(model(Kernels.LANES, length, (i, sum) -> sum + query[i]));
      assertThat(JavaKernels.sum(query))
          .isEqualTo(model(JAVA_LANES, length, (i, sum) -> sum + query[i]));
    }
  }

  private static float[] inJava(Kind kind, float[] query, long[] rows) {
    float[] found = new float[ROWS];
    switch (kind) {
      case PRODUCT -> JavaKernels.dot(query, rows, 0, ROWS, found);
      case SQUARED_DISTANCE -> JavaKernels.squaredDistance(query, rows, 0, ROWS, found);
      case ABSOLUTE_DISTANCE -> {
        for (int row = 0; row < ROWS; row++) {
          found[row] = JavaKernels.absoluteDistanceOne(query, rows[row]);
        }
      }
    }
    assertThat(found[0])
        .isEqualTo(
            switch (kind) {
              case PRODUCT -> JavaKernels.dotOne(query, rows[0]);
              case SQUARED_DISTANCE -> JavaKernels.squaredDistanceOne(query, rows[0]);
              case ABSOLUTE_DISTANCE -> JavaKernels.absoluteDistanceOne(query, rows[0]);
            });
    return found;
  }

  /** With plain loops, so that any processor can check the order of both numbers of lanes. */
  private static float[] model(Kind kind, int lanes, float[] query, long[] rows) {
    float[] totals = new float[rows.length];
    for (int row = 0; row < rows.length; row++) {
      long at = rows[row];
      totals[row] =
          model(
              lanes,
              query.length,
              (i, sum) -> {
                float x = AllMemory.getFloat(at, 4L * i);
                if (kind == Kind.ABSOLUTE_DISTANCE) {
                  return sum + Math.abs(x - query[i]);
                }
                return kind == Kind.SQUARED_DISTANCE
                    ? Math.fma(x - query[i], x - query[i], sum)
                    : Math.fma(x, query[i], sum);
              });
    }
    return totals;
  }

  /** Adds each position to the sum of its lane, and then the lanes by halves. */
  private static float model(int lanes, int length, BiFunction<Integer, Float, Float> add) {
    float[] sums = new float[lanes];
    for (int i = 0; i < length; i++) {
      sums[i % lanes] = add.apply(i, sums[i % lanes]);
    }
    for (int half = lanes / 2; half > 0; half /= 2) {
      for (int i = 0; i < half; i++) {
        sums[i] += sums[i + half];
      }
    }
    return sums[0];
  }

  @Test
  void arraysThatAreTooShortAreRefused() {
    if (!TestKernels.hasNative()) {
      return;
    }
    assertThatThrownBy(() -> NativeKernels.sum(8, new float[20]))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> NativeKernels.dot(8, new float[16], new float[15], 16))
        .isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() ->
            NativeKernels.rows(Kind.PRODUCT, 8, new float[16], new long[2], 0, 2, new float[1]))
        .isInstanceOf(IndexOutOfBoundsException.class);
  }

  @ParameterizedTest
  @ValueSource(floats = {0, Float.MIN_VALUE, 1e-20f, 1, 1e37f, Float.MAX_VALUE, Float.NaN})
  void queryTablesHaveTheSameBits(float scale) throws Exception {
    float[] rotated = TestVectors.gaussian(random, 128);
    // With a unit of 1 the numbers after these are rounded from the middle.
    Arrays.fill(rotated, 4, 8, 15.25f);
    Arrays.fill(rotated, 8, 12, -2.5f);
    for (int i = 0; i < rotated.length; i++) {
      rotated[i] *= scale;
    }
    List<Object> expected;
    try (var _ = TestKernels.useJava()) {
      expected = table(rotated);
    }
    assertThat(table(rotated)).isEqualTo(expected);
  }

  private static List<Object> table(float[] rotated) {
    var table = new QueryTable(rotated.length);
    if (!table.set(rotated)) {
      return List.of();
    }
    List<Object> all = new ArrayList<>();
    for (int at = 0; at < table.bytes(); at++) {
      all.add(AllMemory.getByte(table.address(), at));
    }
    all.addAll(List.of(table.unit(), table.offset()));
    return all;
  }
}
