package io.vecraft.index.vector;

import java.util.ArrayList;
import java.util.List;

/** The layouts and quantizations that an automatic choice has for an index. */
public final class LayoutSteps {
  /** A smaller index is mostly scanned, and has too few vectors to train 8-bit codes. */
  public static final int CODED_VECTORS_MIN = 1_000;

  /** With fewer dimensions, estimates from one bit each are too coarse to save time. */
  private static final int FAST_DIMENSION_MIN = 96;

  /** The same where the native kernel is missing. */
  private static final int FAST_DIMENSION_MIN_IN_JAVA = 192;

  /** Shorter vectors are compared as fast as their 8-bit codes. */
  private static final int LVQ8_DIMENSION_MIN = 192;

  /** Codes of shorter vectors save little, and distinguish near ones badly. */
  private static final int LVQ8_DIMENSION_MIN_TO_SAVE = 16;

  /** The errors of 4-bit codes average out over the dimensions; with fewer they cost recall. */
  private static final int RQ4_DIMENSION_MIN = 192;

  private LayoutSteps() {}

  /**
   * The choices for an index of so many vectors, the fastest first. Each needs less memory than the
   * one before it.
   *
   * @param shape its layout and quantization are ignored
   */
  public static List<VectorIndexConfig> of(VectorIndexConfig shape, long vectors) {
    VectorIndexConfig plain = shape.with(Layout.COMPACT).with(Quantization.NONE);
    if (vectors < CODED_VECTORS_MIN || shape.dimension() < LVQ8_DIMENSION_MIN_TO_SAVE) {
      return List.of(plain);
    }
    VectorIndexConfig coded = plain.with(Quantization.LVQ8);
    List<VectorIndexConfig> bySpeed = new ArrayList<>();
    if (isFastFaster(shape)) {
      bySpeed.add(coded.with(Layout.FAST));
    }
    bySpeed.addAll(
        shape.dimension() >= LVQ8_DIMENSION_MIN ? List.of(coded, plain) : List.of(plain, coded));
    if (shape.dimension() >= RQ4_DIMENSION_MIN) {
      bySpeed.add(plain.with(Quantization.RQ4));
    }
    List<VectorIndexConfig> steps = new ArrayList<>();
    for (VectorIndexConfig step : bySpeed) {
      if (steps.isEmpty() || step.residentBytes(vectors) < steps.getLast().residentBytes(vectors)) {
        steps.add(step);
      }
    }
    return steps;
  }

  private static boolean isFastFaster(VectorIndexConfig shape) {
    int dimension = shape.dimension();
    return EdgeCodes.fit(shape)
        && (dimension >= FAST_DIMENSION_MIN_IN_JAVA
            || (dimension >= FAST_DIMENSION_MIN && NativeLibrary.isUsed()));
  }

  /**
   * Where among the steps an index is. One that is in none of them, because it has grown or was not
   * chosen automatically, belongs to the first with its layout: that change is the cheapest.
   */
  public static int position(List<VectorIndexConfig> steps, VectorIndexConfig present) {
    if (steps.contains(present)) {
      return steps.indexOf(present);
    }
    return Math.max(
        0, steps.stream().map(VectorIndexConfig::layout).toList().indexOf(present.layout()));
  }
}
