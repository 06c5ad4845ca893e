package io.vecraft.journal.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.journal.log.segment.SparseIndex.Place;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SparseIndexTest {
  @ParameterizedTest
  @CsvSource({"1, 1", "256, 1", "257, 2", "4096, 16", "4097, 17"})
  void aSealedSegmentKeepsFewPlacesAndFindsEveryRecord(int places, int step) {
    var written = new SparseIndex();
    for (long i = 0; i < places; i++) {
      written.offer(1 + i, 10 * i, i * SparseIndex.EVERY_BYTES);
    }
    ByteBuffer footer = ByteBuffer.allocate(SparseIndex.encodedBytes(places));
    written.encode(footer);

    SparseIndex read = SparseIndex.decode(footer.flip(), places);

    assertThat(footer.remaining()).isZero();
    assertThat(read.size()).isLessThanOrEqualTo(SparseIndex.DECODED_MAX);
    for (long i = 0; i < places; i++) {
      Place before = written.byOffset(1 + i - i % step);
      assertThat(read.byOffset(1 + i)).isEqualTo(before);
      assertThat(read.byStamp(10 * i)).isEqualTo(before);
    }
  }
}
