package io.vecraft.inference.model;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;

/** Looks up the input of a {@link BertGraph}. Safe for many threads. */
final class BertInputs implements AutoCloseable {
  private static final int BUCKETS = 32;

  private final Safetensors weights;
  private final Safetensors.Tensor words;
  private final float[] types;

  /** By bucket and head; empty unless the model is MPNet. */
  private final float[] distances;

  BertInputs(Safetensors weights, Encoder encoder) {
    this.weights = weights;
    this.words = weights.tensor("embeddings.word_embeddings.weight");
    boolean isMpnet = encoder == Encoder.MPNET;
    this.types =
        isMpnet ? new float[words.columns()] : all("embeddings.token_type_embeddings.weight");
    this.distances = isMpnet ? all("encoder.relative_attention_bias.weight") : new float[0];
  }

  private float[] all(String name) {
    Safetensors.Tensor table = weights.tensor(name);
    return weights.read(table, 0, table.rows());
  }

  /** The heads of {@link BertGraph#DISTANCES}; 0 if the graph lacks that input. */
  int heads() {
    return distances.length / BUCKETS;
  }

  FloatBuffer distances(int tokens, Arena arena) {
    FloatBuffer scores = floats((long) heads() * tokens * tokens, arena);
    float[] byDistance = new float[2 * tokens];
    for (int head = 0; head < heads(); head++) {
      for (int i = 0; i < byDistance.length; i++) {
        byDistance[i] = distances[bucket(i - tokens) * heads() + head];
      }
      for (int query = 0; query < tokens; query++) {
        scores.put(byDistance, tokens - query, tokens);
      }
    }
    return scores.flip();
  }

  /** Each direction has eight buckets for the nearest tokens, and then two for each doubling. */
  private static int bucket(int distance) {
    int far = Math.min(Math.abs(distance), 127);
    int bucket = far < 8 ? far : 8 + 31 - Integer.numberOfLeadingZeros(far * far / 64);
    return distance > 0 ? BUCKETS / 2 + bucket : bucket;
  }

  private static FloatBuffer floats(long count, Arena arena) {
    return arena
        .allocate(ValueLayout.JAVA_FLOAT, count)
        .asByteBuffer()
        .order(ByteOrder.nativeOrder())
        .asFloatBuffer();
  }

  int width() {
    return words.columns();
  }

  FloatBuffer of(long[] ids, long[] typeIds, Arena arena) {
    FloatBuffer tokens = floats((long) ids.length * width(), arena);
    for (int i = 0; i < ids.length; i++) {
      float[] sum = weights.read(words, (int) ids[i], 1);
      // A model with one type gives it to both texts of a pair.
      int type = Math.min((int) typeIds[i] * sum.length, types.length - sum.length);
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
