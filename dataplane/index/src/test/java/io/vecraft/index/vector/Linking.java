package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;

/** The two ways in which vectors enter a graph. */
enum Linking {
  INSERTS,
  /** As on a server, inserts take the shapes that no build suits. */
  BULK;

  VectorIndex add(VectorIndex index, float[]... vectors) {
    return add(index, /* suitABuild= */ true, vectors);
  }

  VectorIndex add(VectorIndex index, boolean suitABuild, float[][] vectors) {
    if (this == INSERTS) {
      Arrays.stream(vectors).forEach(index::add);
    } else {
      Arrays.stream(vectors).forEach(index::append);
      if (index.builds().canBegin()) {
        assertThat(build(index)).as("built in bulk").isEqualTo(suitABuild);
      }
      Arrays.stream(index.unlinked().toArray()).forEach(index::link);
    }
    return index;
  }

  /** Returns whether a build has linked all vectors. */
  static boolean build(VectorIndex index) {
    if (index.builds().canBegin()) {
      index.builds().begin(index.size());
    }
    finish(index);
    return index.linkedCount() == index.size();
  }

  static void finish(VectorIndex index) {
    while (index.builds().step()) {
      // Each call is one step.
    }
  }
}
