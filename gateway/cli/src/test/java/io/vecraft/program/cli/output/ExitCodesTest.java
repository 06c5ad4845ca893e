package io.vecraft.program.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.program.rest.ApiException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExitCodesTest {
  @ParameterizedTest
  @CsvSource({"400, 1", "401, 1", "404, 3", "409, 4", "429, 5", "503, 5", "0, 5"})
  void theStatusOfAnErrorDecidesTheExitCode(int status, int exitCode) {
    assertThat(ExitCodes.of(new ApiException(status, "code", "message", "", "")))
        .isEqualTo(exitCode);
  }
}
