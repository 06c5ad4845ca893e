package io.vecraft.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.Test;

/** It has no annotation for the extension, so it also shows that every class gets it. */
class LeakedBuffersTest {
  @Test
  void oneBufferWithoutAReleaseIsFound() throws InterruptedException {
    ByteBufAllocator.DEFAULT.directBuffer(8).release();
    assertThat(LeakedBuffers.collect()).isEmpty();
    ByteBufAllocator.DEFAULT.directBuffer(8).writeByte(1);
    assertThat(LeakedBuffers.collect())
        .singleElement()
        .asString()
        .contains("oneBufferWithoutAReleaseIsFound");
  }
}
