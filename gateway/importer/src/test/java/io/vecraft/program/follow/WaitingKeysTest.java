package io.vecraft.program.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.program.follow.WaitingKeys.Commit;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WaitingKeysTest {
  private static final Key A = new Key(null, "a");
  private static final Key B = new Key(null, "b");

  @Test
  void aKeyWaitsForEachOfItsCommitsAcrossAWraparound() {
    Snapshot snapshot = Snapshot.parse("4294967295:4294967300:4294967295");
    var waiting = new WaitingKeys();
    waiting.add(new Commit((int) 4294967294L, 10), A);
    waiting.add(new Commit((int) 4294967295L, 20), A);
    waiting.add(new Commit(3, 30), B);
    waiting.add(new Commit(4, 40), new Key(null, "later"));

    assertThat(waiting.visible(snapshot, 9)).containsExactly(A, B);
    waiting.compared(snapshot, Set.of(A, B));
    assertThat(waiting.visible(snapshot, 9)).isEmpty();
    assertThat(waiting.resumeLsn(50)).isEqualTo(20);
    assertThat(waiting.visible(Snapshot.parse("4294967300:4294967300:"), 9)).containsExactly(A);
    assertThat(Snapshot.parse("2147483650:2147483650:").sees(Integer.MAX_VALUE)).isTrue();
  }

  @Test
  void theScanForForgottenKeysWaitsUntilTheirCommitsAreVisible() {
    var waiting = new WaitingKeys(200);
    waiting.add(new Commit(7, 10), A);
    waiting.add(new Commit(8, 20), B);
    waiting.add(new Commit(8, 20), A);

    waiting.noteVisible(Snapshot.parse("7:9:7"));
    assertThat(waiting.takeScan()).isFalse();
    assertThat(waiting.resumeLsn(50)).isEqualTo(10);
    waiting.noteVisible(Snapshot.parse("9:9:"));
    assertThat(waiting.takeScan()).isTrue();
    assertThat(waiting.isEmpty()).isTrue();
    assertThat(waiting.resumeLsn(50)).isEqualTo(50);
  }
}
