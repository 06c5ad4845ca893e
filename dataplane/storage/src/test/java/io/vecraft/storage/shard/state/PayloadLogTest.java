package io.vecraft.storage.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class PayloadLogTest {
  @Test
  void readsIdsOfEveryLengthTogether() {
    var random = new Random(1);
    byte[][] ids = new byte[600][];
    long[] positions = new long[ids.length];
    try (PayloadLog log = PayloadLog.create()) {
      for (int i = 0; i < ids.length; i++) {
        ids[i] = new byte[i + 1];
        random.nextBytes(ids[i]);
        positions[i] = log.append(0, ids[i], new byte[i % 3 * 20]);
      }
      assertThat(log.ids(positions)).isDeepEqualTo(ids);
    }
  }
}
