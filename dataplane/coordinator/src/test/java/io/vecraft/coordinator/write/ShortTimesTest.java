package io.vecraft.coordinator.write;

import static io.vecraft.coordinator.write.WritesFixture.assertRefused;
import static io.vecraft.coordinator.write.WritesFixture.definition;
import static io.vecraft.coordinator.write.WritesFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.coordinator.append.NodeLevels;
import io.vecraft.journal.api.FeatureLevels;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An older storage node would compare a time without its zone as a text. */
class ShortTimesTest {
  @TempDir Path directory;

  @Test
  void otherFormsWaitForTheReleaseThatReadsThem() {
    try (var f = new WritesFixture(directory)) {
      f.cluster.levels =
          (level, catalog) -> level < FeatureLevels.SPELLINGS ? List.of() : List.of("node old");
      f.create(definition("docs", 1).putSchema("on", "datetime"));
      f.upsert("docs", record("a", "{'on':'2026-03-01 12:00'}"));
      String times = "{'on':['2026-03-01T12:00:00+0200','2026-03-01']}";
      String field = "vectors[0].metadata.on";
      assertRefused(ErrorCode.CONFLICT, field, () -> f.upsert("docs", record("a", times)));

      f.cluster.levels = NodeLevels.ONE_PROCESS;
      f.upsert("docs", record("a", times));
      assertThat(f.all("docs")).isEqualTo(Map.of("a", times));
    }
  }

  @Test
  void aDeclaredFieldTakesThemOnceNoOlderNodeIsLeft() {
    try (var f = new WritesFixture(directory)) {
      f.cluster.levels =
          (level, catalog) -> level < FeatureLevels.SEARCH ? List.of() : List.of("node old");
      f.create(definition("docs", 1).putSchema("on", "datetime"));
      f.upsert("docs", record("a", "{'on':'2026-03-01T12:00:00Z'}"));
      String date = "{'on':'2026-03-01'}";
      String field = "vectors[0].metadata.on";
      assertRefused(ErrorCode.CONFLICT, field, () -> f.upsert("docs", record("b", date)));
      assertRefused(ErrorCode.CONFLICT, field, () -> f.patch("docs", "a", date));

      f.cluster.levels = NodeLevels.ONE_PROCESS;
      f.upsert("docs", record("b", date));
      assertRefused(ErrorCode.SCHEMA_VIOLATION, field, () -> f.patch("docs", "a", "{'on':'2026'}"));
      assertThat(f.all("docs")).isEqualTo(Map.of("a", "{'on':'2026-03-01T12:00:00Z'}", "b", date));
    }
  }
}
