package io.vecraft.inference.model;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;

/** Looks up the input of a {@link BertGraph}. Safe for many threads. */
final class BertInputs implements AutoCloseable {
  private final Safetensors weights;
  private final Safetensors.Tensor words;
  private final float[] types;

  BertInputs(Safetensors weights) {
    this.weights = weights;
    this.words = weights.tensor("embeddings.word_embeddings.weight");
    Safetensors.Tensor table = weights.tensor("embeddings.token_type_embeddings.weight");
    this.types = weights.read(table, 0, table.rows());
  }

  int width() {
    return words.columns();
  }

  FloatBuffer of(long[] ids, long[] typeIds, Arena arena) {
    FloatBuffer tokens =
        arena
            .allocate(ValueLayout.JAVA_FLOAT, (long) ids.length * width())
            .asByteBuffer()
            .order(ByteOrder.nativeOrder())
            .asFloatBuffer();
    for (int i = 0; i < ids.length; i++) {
      float[] sum = weights.read(words, (int) ids[i], 1);
      int type = (int) typeIds[i] * sum.length;
      for (int j = 0; j < sum.length; j++) {
        sum[j] += types[type + j];
      }
      tokens.put(sum);
    }
    return tokens.flip();
  }

  @Override
  public void close() {
    weights.close();
  }
}
