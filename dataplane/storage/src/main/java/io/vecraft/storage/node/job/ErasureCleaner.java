package io.vecraft.storage.node.job;

import io.vecraft.common.BackgroundLoop;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Erasures;
import io.vecraft.proto.journal.PendingErasure;
import io.vecraft.storage.checkpoint.Manifest;
import io.vecraft.storage.checkpoint.ShardDirectory;
import io.vecraft.storage.node.life.JobKind;
import io.vecraft.storage.node.replica.Lease;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.node.supervisor.Job;
import io.vecraft.storage.node.supervisor.Supervisor;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.shard.state.ShardState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Removes erased contents from the files of a node. It takes its duty from the catalog, so it
 * continues after a restart, and with every replica that arrives.
 *
 * <ol>
 *   <li>A replica is compacted once the deletes of one pass have left its time-travel window.
 *   <li>It writes checkpoints until no file from before that compaction is left.
 *   <li>Copies that a crash has left are deleted.
 * </ol>
 */
final class ErasureCleaner {

  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final NodeParts node;
  private final Compactor compactor;
  private final Checkpoints checkpoints;

  /** The pass in which each replica has last forgotten the fields that only filters have named. */
  private final Map<ShardId, Long> forgottenInPass = new HashMap<>();

  ErasureCleaner(NodeParts node, Compactor compactor, Checkpoints checkpoints) {
    this.node = node;
    this.compactor = compactor;
    this.checkpoints = checkpoints;
  }

  BackgroundLoop loop() {
    return node.loop("erasure", INTERVAL, this::cleanAll);
  }

  private void cleanAll() {
    Catalog catalog = node.registry().newest();
    Erasures cleaning = catalog.erasures().cleaning();
    if (cleaning.isEmpty()) {
      forgottenInPass.clear();
      return;
    }
    for (ShardReplica replica : node.registry().all()) {
      // The journal is cut only up to the checkpoint before last, of every collection.
      long pass = catalog.cluster().getCleaningStamp();
      if (replica.frontier() >= pass
          && replica.files().fallback().map(Manifest::stamp).orElse(0L) < pass) {
        checkpoints.soon(replica.shard());
      }
      Erasures own = cleaning.ofCollection(replica.shard().collectionId());
      if (!own.isEmpty()) {
        node.supervisor().run(replica.shard(), JobKind.ERASURE, job -> clean(job, catalog, own));
        discardCopies(replica);
      }
    }
  }

  private boolean clean(Job job, Catalog catalog, Erasures erasures) throws IOException {
    ShardReplica replica = job.replica();
    if (replica.isCompacting()) {
      return false;
    }
    long frontier = replica.frontier();
    var endsByPass = new TreeMap<Long, Long>();
    try (Lease lease = job.lease()) {
      ShardState state = lease.state();
      state.erased().follow(catalog, frontier);
      // A shard without erased records is not compacted, but it has seen the erasure's filter too.
      long pass = catalog.cluster().getCleaningStamp();
      if (!Objects.equals(forgottenInPass.put(replica.shard(), pass), pass)) {
        state.fields().forgetAbsentFields();
      }
      for (PendingErasure erasure : erasures.all()) {
        long end =
            state.erased().of(erasure.getErase()).stream()
                .mapToLong(state.rows()::storedEnd)
                .max()
                .orElse(0);
        endsByPass.merge(erasure.getCleaningStamp(), end, Math::max);
      }
    }
    long safePoint = replica.safePoint();
    if (endsByPass.values().stream().anyMatch(end -> end != 0 && end <= safePoint)) {
      compactor.request(replica);
    } else if (replica.files().outdatedFile(replica, endsByPass.lastKey()).isPresent()) {
      replica.files().force();
      checkpoints.write(replica.shard());
    }
    return true;
  }

  /** Only a fetch, a compaction or a split uses such a copy, and none of them runs meanwhile. */
  private void discardCopies(ShardReplica replica) {
    ShardDirectory directory = replica.files().directory();
    Supervisor.Work find = _ -> !directory.copies().isEmpty();
    if (!node.supervisor().run(replica.shard(), JobKind.ERASURE, find)) {
      return;
    }
    Supervisor.Work discard =
        _ -> {
          node.directory().requireInPlace();
          for (ShardDirectory copy : directory.copies()) {
            copy.discard();
          }
          return true;
        };
    compactor.insteadOfCompaction(
        _ -> node.supervisor().run(replica.shard(), JobKind.ERASURE, discard));
  }
}
