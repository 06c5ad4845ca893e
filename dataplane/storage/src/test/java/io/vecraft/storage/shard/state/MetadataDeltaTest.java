package io.vecraft.storage.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.vecraft.index.metadata.StoredJson;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataDeltaTest {
  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  /** A text that repeats itself after so many bytes. */
  private byte[] text(int length, int period) {
    byte[] text = new byte[length];
    for (int i = 0; i < length; i++) {
      text[i] = i < period ? (byte) ('a' + random.nextInt(26)) : text[i - period];
    }
    return text;
  }

  private byte[] edited(byte[] before, int bytesMax) {
    int from = random.nextInt(before.length + 1);
    int to = Math.min(before.length, from + random.nextInt(bytesMax));
    byte[] head = Arrays.copyOf(before, from);
    byte[] tail = Arrays.copyOfRange(before, to, before.length);
    byte[] other = text(random.nextInt(bytesMax), bytesMax);
    return random.nextInt(5) == 0
        ? Bytes.concat(tail, other, head)
        : Bytes.concat(head, other, tail);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 64, 1_000_000})
  void everyPartReadsAsItWasWritten(int period) {
    for (int round = 0; round < 500; round++) {
      byte[] base = text(random.nextInt(1 << random.nextInt(13)), period);
      byte[] next = base;
      for (int edits = random.nextInt(5); edits > 0; edits--) {
        next = edited(next, 1 << random.nextInt(10));
      }
      var read = new MetadataDelta(StoredJson.of(base), MetadataDelta.between(base, next));
      int from = random.nextInt(next.length + 1);
      int to = random.nextInt(from, next.length + 1);
      assertThat(read.bytes(0, read.length())).isEqualTo(next);
      assertThat(read.bytes(from, to)).isEqualTo(Arrays.copyOfRange(next, from, to));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 64, 1_000_000})
  void smallChangesAroundALongTextTakeLittle(int period) {
    for (int round = 0; round < 100; round++) {
      byte[] text = text(20_000, period);
      byte[] base = Bytes.concat(text(random.nextInt(40), 40), text, text(20, 20));
      byte[] next = Bytes.concat(text(random.nextInt(40), 40), text, text(20, 20));
      assertThat(MetadataDelta.between(base, next).length).isLessThan(250);
    }
  }
}
