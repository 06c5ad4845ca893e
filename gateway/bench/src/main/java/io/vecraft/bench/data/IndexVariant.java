package io.vecraft.bench.data;

import io.vecraft.index.vector.Layout;
import io.vecraft.index.vector.Metric;
import io.vecraft.index.vector.Quantization;
import io.vecraft.index.vector.VectorIndex;
import io.vecraft.index.vector.VectorIndexConfig;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The configurations of the vector index that are measured; only this class names its options. */
public enum IndexVariant {
  FLOAT32(Quantization.NONE, Layout.COMPACT),
  LVQ8(Quantization.LVQ8, Layout.COMPACT),
  RQ4(Quantization.RQ4, Layout.COMPACT),
  FLOAT32_FAST(Quantization.NONE, Layout.FAST),
  LVQ8_FAST(Quantization.LVQ8, Layout.FAST);

  /** What a collection without settings has while its memory suffices. */
  public static final IndexVariant DEFAULT = LVQ8_FAST;

  /** For the titles of tables. */
  public static final String DEFAULT_NOTE = "the default is " + DEFAULT.title() + " with no ef";

  public static final int M = 16;
  public static final int EF_CONSTRUCTION = 100;

  private final Quantization quantization;
  private final Layout layout;

  IndexVariant(Quantization quantization, Layout layout) {
    this.quantization = quantization;
    this.layout = layout;
  }

  /** Those of a layout that a definition can name, the one without quantization first. */
  public static List<IndexVariant> of(Layout layout) {
    return Stream.of(values())
        .filter(variant -> variant.layout == layout && variant != RQ4)
        .toList();
  }

  /** What the definition of a collection calls its layout. */
  public String layout() {
    return layout.name().toLowerCase(Locale.ROOT);
  }

  /** What the definition of a collection calls its quantization. */
  public String codes() {
    return quantization.name().toLowerCase(Locale.ROOT);
  }

  /** Further fields of a definition. It has one shard, so that one graph is measured. */
  public String settings() {
    String index = "{\"m\":%d,\"ef_construction\":%d,\"quantization\":\"%s\",\"layout\":\"%s\"}";
    return ",\"shards\":1,\"index\":" + index.formatted(M, EF_CONSTRUCTION, codes(), layout());
  }

  /** Its name in a comparison with other libraries. */
  public String title() {
    return "vecraft " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** An empty index for as many vectors. */
  public VectorIndex create(int dimension, Metric metric, int vectors) {
    return VectorIndex.create(
        new VectorIndexConfig(
            dimension, metric, M, EF_CONSTRUCTION, quantization, vectors, layout));
  }
}
