package io.vecraft.program.cli.archive;

import io.vecraft.common.CloseStack;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.program.cli.serve.Running;
import io.vecraft.program.recovery.Past;
import io.vecraft.program.recovery.ScratchDirectory;
import io.vecraft.program.rest.RestClient;
import io.vecraft.program.standalone.AdminKey;
import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.storage.node.StorageNode;
import io.vecraft.storage.read.ShardId;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A server of a past moment that runs in this process, for a command that reads from it.
 *
 * @param api its client
 * @param opened what ends with it
 */
public record PastServer(Standalone server, RestClient api, CloseStack opened)
    implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /**
   * Replays the journal of the moment; returns when all of its data can be read.
   *
   * @param data directory for temporary files
   */
  public static PastServer start(Path data, Past past) throws IOException {
    var opened = new CloseStack();
    // Temporary files of a killed process are deleted by the next one, those of Ctrl-C at once.
    Running.closing(opened);
    try {
      Path directory = opened.add(ScratchDirectory.create(data.resolve("restore"))).path();
      String key = AdminKey.create(directory.resolve("admin.key"));
      StandaloneConfig config =
          StandaloneConfig.builder(directory)
              .port(0)
              // Other users of this machine must not read what the database protects.
              .requireKeys(true)
              .past(Optional.of(past))
              .build();
      Standalone server = opened.add(Standalone.start(config));
      URI endpoint = URI.create("http://127.0.0.1:" + server.port());
      var api = opened.add(new RestClient(endpoint, Optional.of(key), TIMEOUT, PATIENCE));
      return new PastServer(server, api, opened);
    } catch (IOException | RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  /** The checksum of the records of each shard that serves, by its description. */
  Map<String, Long> checksums(long stamp) {
    StorageNode node = server.nodes().getFirst();
    var sums = new TreeMap<String, Long>();
    for (CollectionState collection : node.catalog().collections()) {
      for (ShardPlacement shard : ShardSplits.serving(collection)) {
        sums.put(
            "shard %d of %s".formatted(shard.getShard(), collection.getDefinition().getName()),
            node.reader(new ShardId(collection.getId(), shard.getShard()))
                .orElseThrow()
                .checksum(stamp));
      }
    }
    return sums;
  }

  public Instant moment() {
    return server.now();
  }

  @Override
  public void close() {
    opened.close();
  }
}
