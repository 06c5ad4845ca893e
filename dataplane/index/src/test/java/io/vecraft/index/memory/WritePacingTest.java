package io.vecraft.index.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WritePacingTest {
  @Test
  void thePacerGetsEveryByteInSlicesAndTheFileIsTheSame(@TempDir Path directory)
      throws IOException {
    var bytes = new byte[2 * WritePacing.SLICE_BYTES + 1];
    new Random(1).nextBytes(bytes);
    MemorySegment data = MemorySegment.ofArray(bytes);
    var slices = new ArrayList<Integer>();

    WritePacing.run(
        slices::add,
        () ->
            assertThatNoException()
                .isThrownBy(() -> RowFile.write(directory, "paced", data, 1, 0, bytes.length)));
    RowFile.write(directory, "plain", data, 1, 0, bytes.length);

    assertThat(Files.mismatch(directory.resolve("paced"), directory.resolve("plain")))
        .isEqualTo(-1);
    assertThat(slices).allMatch(slice -> slice <= WritePacing.SLICE_BYTES);
    assertThat(slices.stream().mapToLong(n -> n).sum())
        .isEqualTo(Files.size(directory.resolve("paced")));
  }
}
