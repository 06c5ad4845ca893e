package io.vecraft.storage.node.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SideBySideTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aFailureEndsTheOthersAndIsThrownAfterThem(int failing) {
    var failure = new IllegalStateException("the disk is full");
    Set<Integer> ended = ConcurrentHashMap.newKeySet();
    assertThatThrownBy(() ->
            SideBySide.run(
                "test",
                List.of(0, 1, 2),
                (item, hasFailed) -> {
                  if (item == failing) {
                    throw failure;
                  }
                  await().atMost(Duration.ofMinutes(1)).until(hasFailed::getAsBoolean);
                  ended.add(item);
                }))
        .isSameAs(failure);
    assertThat(ended).hasSize(2);
  }
}
