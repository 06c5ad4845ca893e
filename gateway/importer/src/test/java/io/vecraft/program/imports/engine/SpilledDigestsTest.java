package io.vecraft.program.imports.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SpilledDigestsTest {
  @Test
  void theEntriesOfAnIdAreReadTogetherAndInOrder() throws IOException {
    List<SpilledDigests.Entry> added = new ArrayList<>();
    List<List<SpilledDigests.Entry>> buckets = new ArrayList<>(List.of(new ArrayList<>()));
    try (var entries = new SpilledDigests(1_000_000)) {
      for (int i = 0; i < 3_000; i++) {
        added.add(
            new SpilledDigests.Entry(
                "ü" + i % 1_000, i, i % 2 == 0, new RecordDigests(i, 1, 2, 3, 4, 5)));
        entries.add(added.getLast());
      }
      entries.read(entry -> buckets.getLast().add(entry), () -> buckets.add(new ArrayList<>()));
    }
    assertThat(buckets).hasSizeGreaterThan(2);
    assertThat(buckets.stream().mapToInt(List::size).sum()).isEqualTo(added.size());
    for (List<SpilledDigests.Entry> bucket : buckets) {
      Set<String> ids = bucket.stream().map(SpilledDigests.Entry::id).collect(Collectors.toSet());
      assertThat(bucket)
          .isEqualTo(added.stream().filter(entry -> ids.contains(entry.id())).toList());
    }
  }
}
