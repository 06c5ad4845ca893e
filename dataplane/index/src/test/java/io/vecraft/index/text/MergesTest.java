package io.vecraft.index.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.index.filter.FieldPath;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** The test runs the tasks of the pool itself. */
class MergesTest {
  private static final List<IndexedField> FIELDS =
      List.of(new IndexedField(FieldPath.parse("t"), Analysis.DEFAULT));

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Semaphore large = new Semaphore(0);

  @Test
  void indexesWaitInOneQueueAndTheirWritesDoNot() throws IOException {
    try (Segments first = withSegments(9, Long.MAX_VALUE);
        Segments second = withSegments(9, Long.MAX_VALUE)) {
      assertThat(tasks).hasSize(2);
      assertThat(segments(first)).isEqualTo(9);
      runTasks();
      assertThat(List.of(segments(first), segments(second))).containsExactly(1, 1);
    }
  }

  @Test
  void aLargeMergeWaitsForRoomAndNeedsNoFurtherWrite() throws IOException {
    try (Segments index = withSegments(3, 0)) {
      runTasks();
      assertThat(segments(index)).isEqualTo(3);
      assertThat(tasks).isEmpty();
      large.release();
      index.refresh();
      runTasks();
      assertThat(segments(index)).isOne();
      assertThat(large.availablePermits()).isOne();
    }
  }

  @Test
  void anIndexClosesWithoutWaitingForItsTurn() throws IOException {
    Segments index = withSegments(3, Long.MAX_VALUE);
    index.close();
    assertThat(tasks).hasSize(1);
    runTasks();
    assertThat(index.bytes()).isZero();
  }

  private Segments withSegments(int count, long largeBytes) throws IOException {
    Segments index = Segments.create(FIELDS, new Merges.Pool(tasks::add, large, largeBytes));
    for (int i = 0; i < count; i++) {
      index.add("{\"t\":\"word\"}".getBytes(UTF_8), new byte[0]);
      index.refresh();
    }
    return index;
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private static int segments(Segments index) throws IOException {
    index.refresh();
    try (TextView view = index.view(index.size())) {
      return view.size().segments();
    }
  }
}
