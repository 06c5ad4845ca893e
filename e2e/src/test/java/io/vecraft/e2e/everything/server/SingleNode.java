package io.vecraft.e2e.everything.server;

import io.vecraft.common.net.FreePorts;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.CheckpointSettings;
import io.vecraft.program.recovery.DatabaseRestore;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.recovery.UnfinishedRestore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/** What the two forms of a single-node server share. */
abstract class SingleNode extends Server {
  final int port = FreePorts.next();
  final ArchiveSettings archive;
  private final int replicas;
  volatile Path data;
  private volatile int copied;

  SingleNode(Path directory, Random random) {
    super(directory, random);
    this.replicas = 1 + random.nextInt(2);
    this.data = directory.resolve("data");
    this.archive =
        new ArchiveSettings(archive().toString(), Duration.ofSeconds(1), Optional.empty())
            .with(new CheckpointSettings(2, 1));
  }

  @Override
  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  @Override
  public int replicas() {
    return replicas;
  }

  @Override
  public synchronized void restore() throws IOException {
    stop();
    data = directory().resolve("restored");
    try (UnfinishedRestore target = UnfinishedRestore.begin(data)) {
      copied =
          DatabaseRestore.of(new Past(archive, SNAPSHOT, Optional.empty()))
              .write(target, _ -> {}, _ -> {});
    }
    start();
  }

  @Override
  public boolean restoredCheckpoints() {
    return copied > 0;
  }

  @Override
  Path data() {
    return data;
  }

  Path anyNode(Random random) {
    return data.resolve("nodes").resolve("node-" + (1 + random.nextInt(replicas)));
  }

  @Override
  public String toString() {
    return "a single node with %d replicas in %s process"
        .formatted(replicas, hasProcesses() ? "another" : "this");
  }
}
