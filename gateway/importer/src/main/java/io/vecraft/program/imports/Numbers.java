package io.vecraft.program.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.math.BigInteger;

/**
 * The numbers of binary files as JSON. NaN is a missing value; {@link JsonRecords} refuses
 * infinity.
 */
final class Numbers {
  private Numbers() {}

  /** Written with the fewest digits that identify it among 32-bit floats: 0.7, not 0.69999999. */
  static JsonNode of(float number) {
    return Float.isNaN(number) ? NullNode.getInstance() : FloatNode.valueOf(number);
  }

  static JsonNode of(double number) {
    return Double.isNaN(number) ? NullNode.getInstance() : DoubleNode.valueOf(number);
  }

  /** The 64 bits as an integer without a sign. */
  static JsonNode unsigned(long bits) {
    return bits >= 0
        ? LongNode.valueOf(bits)
        : BigIntegerNode.valueOf(new BigInteger(Long.toUnsignedString(bits)));
  }
}
