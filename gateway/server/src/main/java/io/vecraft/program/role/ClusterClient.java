package io.vecraft.program.role;

import com.google.common.base.Suppliers;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.SamplingClock;
import io.vecraft.journal.client.FollowedCatalog;
import io.vecraft.journal.client.JournalConnection;
import io.vecraft.proto.journal.ClusterRecord;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the roles of one process share to use their cluster. Each part is opened when the first role
 * asks for it, and so is closed after the last role that has it.
 */
final class ClusterClient {
  private final Supplier<ClusterRecord> record;
  private final Supplier<JournalConnection> journal;
  private final Supplier<FollowedCatalog> catalog;
  private final Supplier<SamplingClock> clock;
  private final Supplier<StorageNodes> storage;
  private final Supplier<ClusterAccess> access;

  /**
   * @param ownStorage the name of the process's storage node, if it has one
   */
  ClusterClient(Node node, Optional<String> ownStorage) {
    record = Suppliers.memoize(node::awaitCluster);
    journal =
        Suppliers.memoize(() ->
            node.add(
                JournalConnection.open(
                    record(), node.channels(), node.settings().maxClockOffset())));
    catalog = Suppliers.memoize(() -> node.add(FollowedCatalog.open(node.meta(), journal())));
    clock = Suppliers.memoize(() -> new SamplingClock(journal().clock()));
    storage = Suppliers.memoize(() -> node.add(new StorageNodes(node, ownStorage)));
    access =
        Suppliers.memoize(
            () -> new ClusterAccess(journal().journal(), clock(), catalog(), storage()::now));
  }

  /** Waits until a journal node has made it. */
  ClusterRecord record() {
    return record.get();
  }

  JournalConnection journal() {
    return journal.get();
  }

  /** Waits until SYSTEM answers. */
  FollowedCatalog catalog() {
    return catalog.get();
  }

  SamplingClock clock() {
    return clock.get();
  }

  StorageNodes storage() {
    return storage.get();
  }

  ClusterAccess access() {
    return access.get();
  }
}
