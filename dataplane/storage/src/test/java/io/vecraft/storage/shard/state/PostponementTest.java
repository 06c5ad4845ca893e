package io.vecraft.storage.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PostponementTest {
  private static final int RATE = 2_048;
  private static final int FAST = 20_000;

  /** The clock passes the end of its range, as {@code System.nanoTime} may. */
  private long now = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(5);

  private final Postponement postponement = new Postponement(0, now);
  private int size;
  private boolean isDuringSplit;

  /** Lets vectors arrive at a rate, and returns whether the graph postponed at the end. */
  private boolean stream(int perSecond, int tenths, boolean isSearched) {
    for (int i = 0; i < tenths; i++) {
      now += TimeUnit.MILLISECONDS.toNanos(100);
      size += perSecond / 10;
      postponement.observe(size, size, RATE, now);
      postponement.decide(true, isSearched, isDuringSplit, now);
    }
    return postponement.isOn();
  }

  private void scan(int millis) {
    postponement.scanned(now, now + TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  void aStreamPostponesUntilAPauseThatGrowsWithItsVectors() {
    assertThat(stream(FAST, 10, false)).isTrue();
    assertThat(stream(0, 4, false)).isFalse();
    assertThat(stream(FAST, 500, false)).isTrue();
    assertThat(stream(0, 15, false)).isTrue();
    assertThat(stream(0, 10, false)).isFalse();
  }

  @Test
  void aSplitLengthensThePauseButNotToAMinute() {
    assertThat(stream(FAST, 3_000, false)).isTrue();
    isDuringSplit = true;
    assertThat(stream(0, 400, false)).isTrue();
    assertThat(stream(0, 170, false)).isFalse();
  }

  @Test
  void scansEndTheWaitForASplitUnlessTheyAreForgiven() {
    assertThat(stream(FAST, 100, false)).isTrue();
    isDuringSplit = true;
    scan(2_000);
    scan(2_000);
    postponement.awaitSplit(now);
    assertThat(stream(0, 1, false)).isFalse();
    postponement.forgiveScans(now);
    assertThat(stream(0, 1, false)).isTrue();
  }

  @Test
  void aTrickleAfterAStreamLetsTheBuildBegin() {
    assertThat(stream(FAST, 100, false)).isTrue();
    assertThat(stream(10, 10, false)).isFalse();
  }

  @Test
  void aGraphThatIsSearchedDoesNotBeginToPostpone() {
    assertThat(stream(FAST, 100, true)).isFalse();
  }

  @Test
  void aLongProbeEachMinuteDoesNotEndIt() {
    assertThat(stream(FAST, 10, false)).isTrue();
    for (int minute = 0; minute < 30; minute++) {
      scan(3_000);
      assertThat(stream(FAST, 600, true)).isTrue();
    }
  }

  @Test
  void scansOfMoreThanATenthOfTheTimeEndItForTenMinutes() {
    assertThat(stream(FAST, 10, false)).isTrue();
    for (int i = 0; i < 1_000; i++) {
      scan(9);
      assertThat(stream(FAST, 1, true)).isTrue();
    }
    for (int i = 0; i < 60; i++) {
      scan(30);
      stream(FAST, 1, true);
    }
    assertThat(postponement.isBanned(now)).isTrue();
    assertThat(stream(FAST, 5_900, false)).isFalse();
    assertThat(stream(FAST, 200, false)).isTrue();
  }
}
