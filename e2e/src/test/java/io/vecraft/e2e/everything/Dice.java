package io.vecraft.e2e.everything;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.vecraft.e2e.http.Rest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** The random choices of one thread. */
public final class Dice extends Random {
  private static final long serialVersionUID = 1;

  Dice(long seed) {
    // The first numbers of generators with neighbouring seeds are almost equal.
    super(new SplittableRandom(seed).nextLong());
  }

  Dice fork() {
    return new Dice(nextLong());
  }

  public boolean oneIn(int cases) {
    return nextInt(cases) == 0;
  }

  public <T> T one(List<T> choices) {
    return choices.get(nextInt(choices.size()));
  }

  public <T> List<T> shuffled(List<T> all) {
    var copy = new ArrayList<>(all);
    Collections.shuffle(copy, this);
    return copy;
  }

  /** Low numbers are frequent and high ones rare, as words are. */
  public int skewed(int bound) {
    return (int) Math.pow(bound + 1, nextDouble()) - 1;
  }

  /**
   * Multiples of an eighth other than 0, whose dot products are exact in any order of summation.
   */
  public ArrayNode vector(int dimension) {
    ArrayNode vector = Rest.JSON.createArrayNode();
    ints(dimension, 1, 64).forEach(n -> vector.add(nextBoolean() ? n / 8.0 : -n / 8.0));
    return vector;
  }
}
