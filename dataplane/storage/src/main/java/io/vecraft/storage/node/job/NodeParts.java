package io.vecraft.storage.node.job;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.HeldDirectory;
import io.vecraft.storage.node.config.StorageConfig;
import io.vecraft.storage.node.feed.Linkers;
import io.vecraft.storage.node.fetch.JournalRetention;
import io.vecraft.storage.node.fetch.ShardOpener;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.supervisor.Supervisor;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The parts of a storage node that its jobs work with. */
public record NodeParts(
    StorageConfig config,
    HeldDirectory directory,
    ReplicaRegistry registry,
    Supervisor supervisor,
    ShardOpener opener,
    JournalRetention retention,
    Linkers linkers) {

  /** A loop of this node that is not started yet. */
  public BackgroundLoop loop(String name, Duration pause, BackgroundLoop.Task task) {
    return new BackgroundLoop(name + "-" + config.name(), pause, task)
        .restingWith(config.idleness());
  }

  /** A loop that looks at all replicas, and so runs rarely while none changes. */
  public BackgroundLoop pacedLoop(String name, Duration pause, BackgroundLoop.Task task) {
    BooleanSupplier pace = config.idleness().pace();
    return loop(
        name,
        pause,
        () -> {
          if (pace.getAsBoolean()) {
            task.run();
          }
        });
  }
}
