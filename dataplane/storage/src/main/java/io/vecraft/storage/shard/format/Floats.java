package io.vecraft.storage.shard.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Dense vectors as the journal has them: float32, little-endian. */
public final class Floats {
  private Floats() {}

  public static float[] of(ByteString bytes) {
    float[] vector = new float[bytes.size() / Float.BYTES];
    bytes.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(vector);
    return vector;
  }

  public static ByteString bytes(float[] vector) {
    ByteBuffer bytes =
        ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(vector);
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  /** Whether the bytes are so many finite numbers. */
  public static boolean fit(ByteString bytes, int dimension) {
    return bytes.size() == dimension * Float.BYTES && areFinite(of(bytes));
  }

  public static boolean areFinite(float[] vector) {
    for (float number : vector) {
      if (!Float.isFinite(number)) {
        return false;
      }
    }
    return true;
  }
}
