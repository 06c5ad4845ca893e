package io.vecraft.program.imports.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ImportTargetTest {
  private static Duration patience(String shards) throws IOException {
    return ImportTarget.patience(new ObjectMapper().readTree(shards.replace('\'', '"')));
  }

  /** A split of ten million records takes some minutes on two cores. */
  @Test
  void theWaitForTheIndexOutlastsASplit() throws IOException {
    assertThat(patience("[{},{'splitting_into':[]}]")).isEqualTo(Duration.ofMinutes(1));
    assertThat(patience("[{},{'splitting_into':[2,3]}]")).isGreaterThan(Duration.ofMinutes(10));
  }
}
