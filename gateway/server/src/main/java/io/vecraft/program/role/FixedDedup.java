package io.vecraft.program.role;

import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.Transaction;
import io.vecraft.journal.client.Attempts;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.raft.StoredDedup;
import io.vecraft.journal.log.server.JournalConfig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the deduplication settings that a replicated journal was created with when its
 * configuration changes. A node with data takes them from its files. A node without data takes them
 * from the metadata store, since it could not join the others with different ones.
 */
final class FixedDedup {
  private static final Logger LOG = LoggerFactory.getLogger(FixedDedup.class);
  private static final String KEY = "journal/dedup";

  private FixedDedup() {}

  /**
   * The configuration with the settings of the existing journal, if there is one.
   *
   * @param member whether the cluster's record names this node: the files of a spare may have
   *     settings with which it has never joined
   */
  static JournalConfig apply(JournalConfig config, MetaStore meta, boolean member) {
    Optional<StoredDedup> own = StoredDedup.read(config.directory());
    if (member && own.isPresent()) {
      Attempts.until(ReplicaSetup.METADATA, () -> Attempts.once(() -> publish(own.get(), meta)));
    }
    var wanted =
        new StoredDedup(config.dedupWindow(), PartitionSettings.dedupEntries(config.dedupBytes()));
    StoredDedup fixed =
        own.or(() -> Attempts.until(ReplicaSetup.METADATA, () -> Attempts.once(() -> read(meta))))
            .orElse(wanted);
    if (fixed.equals(wanted)) {
      return config;
    }
    LOG.warn(
        "dedup-window-s and max-dedup-bytes cannot change: the journal keeps up to {} request ids"
            + " for {} s, not {} for {} s as configured",
        fixed.entries(),
        fixed.window().toSeconds(),
        wanted.entries(),
        wanted.window().toSeconds());
    return config.withDedup(fixed.window(), fixed.bytes());
  }

  private static boolean publish(StoredDedup dedup, MetaStore meta) {
    byte[] value =
        (dedup.window().toMillis() + " " + dedup.entries()).getBytes(StandardCharsets.UTF_8);
    return meta.transact(Transaction.builder().ifRevision(KEY, 0).put(KEY, value).build())
        .isPresent();
  }

  private static Optional<StoredDedup> read(MetaStore meta) {
    return meta.get(KEY)
        .map(entry -> new String(entry.value(), StandardCharsets.UTF_8).split(" ", 2))
        .map(words ->
            new StoredDedup(
                Duration.ofMillis(Long.parseLong(words[0])), Integer.parseInt(words[1])));
  }
}
