package io.vecraft.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBufAllocator;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** It has no annotation for the extension, so it also shows that every class gets it. */
class LeakedBuffersTest {
  @Test
  void oneBufferWithoutAReleaseIsFound() throws InterruptedException {
    ByteBufAllocator.DEFAULT.directBuffer(8).release();
    assertThat(LeakedBuffers.collect()).isEmpty();
    ByteBufAllocator.DEFAULT.directBuffer(8).writeByte(1);
    assertThat(
            await()
                .atMost(Duration.ofMinutes(1))
                .until(LeakedBuffers::collect, found -> !found.isEmpty()))
        .singleElement()
        .asString()
        .contains("oneBufferWithoutAReleaseIsFound");
  }
}
