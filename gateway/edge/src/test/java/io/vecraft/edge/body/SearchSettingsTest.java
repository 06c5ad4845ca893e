package io.vecraft.edge.body;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limits;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SearchSettingsTest {
  private static void read(String field, int entries) {
    String body =
        IntStream.range(0, entries)
            .mapToObj(i -> "\"n" + i + "\": {}")
            .collect(Collectors.joining(",", "{\"" + field + "\": {", "}}"));
    new CollectionBody(new Bodies(new Checks(Limits.defaults()))).definition(body.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"text_fields", "vectors"})
  void tooManyEntriesAreRefusedWhileTheyAreRead(String field) {
    assertThatCode(() -> read(field, 32)).doesNotThrowAnyException();

    VecraftException e = catchThrowableOfType(VecraftException.class, () -> read(field, 33));

    assertThat(e.code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
    assertThat(e.field()).contains(field);
  }
}
