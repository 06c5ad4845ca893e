package io.vecraft.program.imports.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DuplicateIdsTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void findsWhatAMapFindsHoweverLittleIsKeptInMemory(int seed) {
    Random random = new Random(seed);
    int different = 1 + random.nextInt(4_000);
    Map<String, Long> last = new HashMap<>();
    List<DuplicateIds.Repeated> expected = new ArrayList<>();
    try (DuplicateIds ids = new DuplicateIds(1 + random.nextInt(5))) {
      for (long place = 2; place < 3_000; place++) {
        String id = "id-" + random.nextInt(different);
        ids.add(id, place);
        Long earlier = last.put(id, place);
        if (earlier != null) {
          expected.add(new DuplicateIds.Repeated(place, earlier));
        }
      }
      DuplicateIds.Report report = ids.report();
      assertThat(report.count()).isEqualTo(expected.size());
      assertThat(report.first())
          .isEqualTo(expected.subList(0, Math.min(expected.size(), report.first().size())))
          .hasSize(Math.min(expected.size(), 3));
    }
  }
}
