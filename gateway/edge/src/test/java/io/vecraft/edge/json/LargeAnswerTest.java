package io.vecraft.edge.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.vecraft.storage.rpc.WireBytes;
import java.io.ByteArrayOutputStream;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An answer that is sent in parts has the bytes of one that is written at once. */
class LargeAnswerTest {
  private static JsonOut records(JsonOut out, long seed) {
    var random = new Random(seed);
    out.object().name("records").array();
    for (int i = 0; i < 1_500; i++) {
      float[] vector = new float[random.nextInt(200)];
      for (int n = 0; n < vector.length; n++) {
        vector[n] = random.nextFloat();
      }
      int length = random.nextInt(500) == 0 ? 300_000 : random.nextInt(1_000);
      byte[] metadata = "{\"t\":\"%s\"}".formatted("ü".repeat(length)).getBytes(UTF_8);
      switch (random.nextInt(4)) {
        case 0 -> out.floats(vector);
        case 1 -> out.raw(metadata);
        case 2 ->
            out.object().name("v").floats(WireBytes.of(vector)).text("id", "r" + i).endObject();
        default ->
            out.object()
                .name("m")
                .raw(ByteString.copyFrom(metadata))
                .name("v")
                .floats(vector)
                .endObject();
      }
    }
    return out;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void thePartsJoinToTheWhole(long seed) {
    byte[] whole = records(new JsonOut(), seed).data().array();
    JsonOut answer = records(JsonOut.ofAnswer(), seed);
    assertThat(answer.isLarge()).isTrue();

    var sent = new ByteArrayOutputStream();
    assertThat(
            answer.send(part -> {
              sent.writeBytes(part.array());
              return true;
            }))
        .isTrue();

    assertThat(sent.toByteArray()).isEqualTo(whole);
    assertThat(records(JsonOut.ofAnswer(), seed).data().array()).isEqualTo(whole);
  }

  @Test
  void nothingMoreIsEncodedForAClientThatHasGone() {
    int[] offered = {0};
    assertThat(records(JsonOut.ofAnswer(), 1).send(_ -> ++offered[0] < 3)).isFalse();
    assertThat(offered[0]).isEqualTo(3);
  }
}
