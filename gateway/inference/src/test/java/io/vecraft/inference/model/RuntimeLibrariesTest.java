package io.vecraft.inference.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class RuntimeLibrariesTest {
  /** From version 1.29, official builds send events unless this variable is set. */
  @Test
  void onnxRuntimeHasNoTelemetry() throws IOException {
    String resource = RuntimeLibraries.resources().get(System.mapLibraryName("onnxruntime"));
    try (InputStream library = getClass().getResourceAsStream(resource)) {
      String code = new String(library.readAllBytes(), ISO_8859_1);
      assertThat(code.contains("OrtGetApiBase")).isTrue();
      assertThat(code.contains("ORT_DISABLE_TELEMETRY")).isFalse();
    }
  }

  /** DJL's own tokenizer class needs this one, which reports its use to Amazon. */
  @Test
  void theRestOfDjlIsAbsent() {
    assertThat(getClass().getResource("/ai/djl/util/Ec2Utils.class")).isNull();
  }
}
