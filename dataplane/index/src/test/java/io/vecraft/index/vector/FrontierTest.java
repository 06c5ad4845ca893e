package io.vecraft.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrontierTest {
  @Test
  void returnsEntriesInTheOrderOfAPriorityQueue() {
    Random random = new Random(Long.getLong("vecraft.seed", 1));
    var frontier = new Frontier();
    var model = new PriorityQueue<Long>();
    for (int count : new int[] {1, 2, 3, 100, 40_000, 7}) {
      for (int added = 0; added < count || !model.isEmpty(); ) {
        if (added < count && (model.isEmpty() || random.nextInt(4) > 0)) {
          float score = random.nextInt(-20, 20);
          int node = random.nextInt(50);
          frontier.add(score, node);
          model.add(Scores.pack(score, node, 0));
          added++;
        } else {
          assertThat(frontier.first()).isEqualTo(model.remove());
          frontier.removeFirst();
        }
      }
      assertThat(frontier.isEmpty()).isTrue();
      frontier.clear();
    }
  }
}
