package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RotationTest {
  /** Stored edge codes are of this rotation: another one needs a new version of them. */
  @ParameterizedTest
  @CsvSource({
    "3, -1715059104",
    "100, 144600825",
    "384, -1782651250",
    "768, 1568925263",
    "1536, 345495615"
  })
  void computesTheBitsThatStoredCodesWereMadeWith(int dimension, int hash) throws Exception {
    if (TestKernels.hasNative()) {
      assertThat(hashOfRotated(dimension)).isEqualTo(hash);
    }
    try (var _ = TestKernels.useJava()) {
      assertThat(hashOfRotated(dimension)).isEqualTo(hash);
    }
  }

  private static int hashOfRotated(int dimension) {
    float[] vector = new float[Rotation.length(dimension)];
    for (int i = 0; i < dimension; i++) {
      vector[i] = 1f / (i + 1);
    }
    new Rotation(dimension).rotate(vector);
    return Arrays.hashCode(vector);
  }
}
