package io.vecraft.inference.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.inference.model.RetryAfter;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceRefusalTest {
  private static final Instant NOW = Instant.parse("2026-12-23T10:00:00Z");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Retry-After | 2 | 2000",
        "Retry-After | 0.5 | 500",
        "Retry-After | Wed, 23 Dec 2026 10:00:07 GMT | 7000",
        "Retry-After | Wed, 23 Dec 2026 09:00:00 GMT | 0",
        "retry-after-ms | 1500 | 1500"
      })
  void readsEveryFormOfAPause(String header, String value, long millis) {
    assertThat(RetryAfter.millis(headers(header, value), NOW)).hasValue(millis);
  }

  @Test
  void ignoresAPauseThatMakesNoSense() {
    for (String value : List.of("", "soon", "-1", "1e9", "999999999")) {
      assertThat(RetryAfter.millis(headers("Retry-After", value), NOW)).isEmpty();
    }
  }

  private static HttpHeaders headers(String name, String value) {
    return HttpHeaders.of(Map.of(name, List.of(value)), (n, v) -> true);
  }

  @Test
  void findsTheMessageOfEachKindOfService() {
    for (String body :
        List.of(
            "{\"error\":{\"message\":\"too long\"}}",
            "{\"error\":\"too long\"}",
            "{\"object\":\"error\",\"message\":\"too long\"}",
            "{\"detail\":\"too\\n\\tlong\"}")) {
      assertThat(message(400, body)).isEqualTo("too long");
    }
    assertThat(message(400, "<html>")).isEmpty();
    assertThat(message(400, "{\"error\":\"%s\"}".formatted("x".repeat(1_000)))).hasSize(303);
  }

  private static String message(int status, String body) {
    return ServiceRefusal.message(status, body.getBytes(StandardCharsets.UTF_8));
  }
}
