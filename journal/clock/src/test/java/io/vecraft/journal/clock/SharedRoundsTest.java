package io.vecraft.journal.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedRoundsTest {
  @Test
  void aRoundThatCannotBeSentFailsOnlyItsOwnCallers() {
    var fault = new InternalError("planted");
    var slow = new CompletableFuture<Integer>();
    var rounds =
        new SharedRounds<Integer>(input ->
            switch (input) {
              case 1 -> slow;
              case 2 -> throw fault;
              default -> CompletableFuture.completedFuture(input);
            });
    CompletableFuture<Integer> first = rounds.join(1, Math::max);
    CompletableFuture<Integer> second = rounds.join(2, Math::max);
    slow.complete(1);

    assertThat(first).isCompletedWithValue(1);
    assertThat(second.exceptionNow()).isSameAs(fault);
    assertThat(rounds.join(3, Math::max)).isCompletedWithValue(3);
  }
}
