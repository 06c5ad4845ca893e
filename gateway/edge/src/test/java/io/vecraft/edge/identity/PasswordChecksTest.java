package io.vecraft.edge.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.common.Deadline;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PasswordChecksTest {
  private static final String RIGHT = "twelve letters";

  private long nanos;
  private final PasswordChecks checks = new PasswordChecks(() -> nanos);
  private final String stored = checks.hash(RIGHT, Deadline.afterMillis(600_000));

  private boolean tries(String password, String address) {
    return checks.matches("ana", password, stored, address, Deadline.afterMillis(600_000));
  }

  @Test
  void pausesGrowForTheGuesserAlone() {
    for (int i = 0; i < 5; i++) {
      assertThat(tries("wrong", "guesser")).isFalse();
    }
    assertThatThrownBy(() -> tries(RIGHT, "guesser")).hasMessageContaining("again in 1 s");
    assertThat(tries(RIGHT, "home")).isTrue();
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertThat(tries("wrong", "guesser")).isFalse();
    assertThatThrownBy(() -> tries(RIGHT, "guesser")).hasMessageContaining("again in 2 s");
    nanos += TimeUnit.SECONDS.toNanos(2);
    assertThat(tries(RIGHT, "guesser")).isTrue();
  }

  @Test
  void aSharedAddressSparesItsUsersAndRecovers() {
    assertThat(tries(RIGHT, "office")).isTrue();
    for (int i = 0; i < 108; i++) {
      checks.note("name" + i, "office", false);
    }
    assertThatThrownBy(() -> checks.requireNoPause("new", "office"))
        .hasMessageContaining("again in 256 s");
    assertThat(tries(RIGHT, "office")).isTrue();
    nanos += TimeUnit.SECONDS.toNanos(256);
    checks.note("typo", "office", false);
    assertThatCode(() -> checks.requireNoPause("new", "office")).doesNotThrowAnyException();
  }
}
