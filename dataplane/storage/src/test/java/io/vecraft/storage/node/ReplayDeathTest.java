package io.vecraft.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.replay.ReplayGate;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayDeathTest {
  @Test
  void aReplayWhoseThreadDiesFailsTheNode(@TempDir Path directory) throws Exception {
    var fault = new InternalError("planted");
    var failure = new CompletableFuture<Throwable>();
    var dying =
        new ReplayGate() {
          @Override
          public void beforeBackground(int partition) {
            throw fault;
          }
        };
    try (var journal = new TestJournal(directory.resolve("journal"))) {
      journal.create("docs", 2, 1, Map.of());
      var config =
          StorageConfig.of("a", directory.resolve("a"), journal.partitions, failure::complete);
      try (var _ = StorageNode.open(config.withGate(dying), journal.api(), journal.clock)) {
        assertThat(failure.get(1, TimeUnit.MINUTES)).isSameAs(fault);
      }
    }
  }
}
