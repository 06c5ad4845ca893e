package io.vecraft.storage.node.supervisor;

import io.vecraft.common.CloseStack;
import io.vecraft.common.HeldDirectory;
import io.vecraft.common.Threads;
import io.vecraft.journal.api.WholeJournal;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.node.feed.ReplicaGroup;
import io.vecraft.storage.node.fetch.ShardOpener;
import io.vecraft.storage.node.fetch.ShardOpener.Opened;
import io.vecraft.storage.node.life.Source;
import io.vecraft.storage.node.replica.ReplicaRegistry;
import io.vecraft.storage.node.replica.ShardReplica;
import io.vecraft.storage.read.ShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Fetch} jobs of a node. Safe for concurrent use. */
final class Fetches implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Fetches.class);

  private final HeldDirectory directory;
  private final ReplicaRegistry registry;
  private final ShardOpener opener;
  private final Feeding feeding;

  // A copy may take hours, and a repair must not wait for the replicas that join.
  private final ExecutorService joins;
  private final ExecutorService repairs;

  /** They are fetched together, so that one replay reads the archive of a partition for all. */
  private final BlockingQueue<Fetch> fromArchive = new LinkedBlockingQueue<>();

  Fetches(
      String node,
      HeldDirectory directory,
      ReplicaRegistry registry,
      ShardOpener opener,
      Feeding feeding) {
    this.directory = directory;
    this.registry = registry;
    this.opener = opener;
    this.feeding = feeding;
    this.joins = Threads.pool("join-" + node, 1, new LinkedBlockingQueue<>());
    this.repairs = Threads.pool("repair-" + node, 1, new LinkedBlockingQueue<>());
  }

  void start(Fetch fetch) {
    ExecutorService thread = fetch.slot().replica().isPresent() ? repairs : joins;
    if (!fetch.how().fromArchive()) {
      thread.execute(() -> run(List.of(fetch), () -> open(fetch)));
      return;
    }
    fromArchive.add(fetch);
    thread.execute(() -> {
      var all = new ArrayList<Fetch>();
      fromArchive.drainTo(all);
      run(all, () -> openFromArchive(all));
    });
  }

  private interface Opening {
    void open() throws IOException;
  }

  private void run(List<Fetch> fetches, Opening opening) {
    try (var ends = new CloseStack()) {
      fetches.forEach(ends::add);
      try {
        if (!fetches.stream().allMatch(Fetch::isCancelled)) {
          directory.requireInPlace();
          opening.open();
        }
        fetches.stream()
            .filter(fetch -> fetch.usable().isPresent() && !fetch.isCancelled())
            .collect(Collectors.groupingBy(fetch -> fetch.usable().orElseThrow().partition()))
            .values()
            .forEach(this::offer);
      } catch (CancellationException e) {
        LOG.debug("a download is cancelled");
      } catch (Throwable e) {
        fetches.forEach(fetch -> fetch.slot().failed("fetch", e));
      }
    }
  }

  private void open(Fetch fetch) throws IOException {
    ShardId shard = fetch.slot().shard();
    Source source = fetch.how().source();
    Optional<CollectionState> collection = collection(fetch);
    if (collection.isEmpty()) {
      return;
    }
    Optional<ShardReplica> replica = fetch.slot().replica();
    if (replica.isPresent() && (source == Source.PREVIOUS || source == Source.JOURNAL)) {
      replica.get().files().setAside();
    }
    ShardOpener ofFetch = opener.until(fetch::isCancelled);
    fetch.found(
        switch (source) {
          case FILES -> ofFetch.joining(collection.get(), shard);
          case PREVIOUS -> ofFetch.again(collection.get(), shard);
          case PEERS -> ofFetch.elsewhere(collection.get(), shard);
          case JOURNAL -> ofFetch.diverged(collection.get(), shard);
        });
  }

  /** Without a checkpoint this takes as long as writing the data did, or longer. */
  private void openFromArchive(List<Fetch> fetches) {
    Optional<WholeJournal> archive = opener.archived();
    for (Fetch fetch : archive.isPresent() ? fetches : List.<Fetch>of()) {
      ShardId shard = fetch.slot().shard();
      collection(fetch)
          .flatMap(collection -> fromArchive(fetch, collection, archive.orElseThrow()))
          .ifPresent(opened -> {
            fetch.found(opened);
            LOG.warn(
                "shard {} of collection {} is rebuilt from the archive",
                shard.shard(),
                shard.collectionId());
          });
    }
  }

  private Optional<Opened> fromArchive(
      Fetch fetch, CollectionState collection, WholeJournal whole) {
    ShardId shard = fetch.slot().shard();
    // A replica that has differed from the others trusts no checkpoint.
    Optional<Opened> downloaded =
        fetch.how().source() == Source.JOURNAL
            ? Optional.empty()
            : opener
                .until(fetch::isCancelled)
                .downloaded(collection, shard, Optional.of(whole.journal()));
    return downloaded.or(() -> opener.fromArchive(collection, shard, whole));
  }

  private Optional<CollectionState> collection(Fetch fetch) {
    return registry.newest().collection(fetch.slot().shard().collectionId());
  }

  /** Offers states of one partition, with a dedicated replay. */
  private void offer(List<Fetch> fetches) {
    ReplicaGroup group =
        feeding.dedicated(fetches.stream().map(fetch -> fetch.usable().orElseThrow()).toList());
    Map<Fetch, Mount> mounts = new LinkedHashMap<>();
    for (Fetch fetch : fetches) {
      Opened opened = fetch.usable().orElseThrow();
      Optional<ShardReplica> replica = fetch.slot().replica();
      // Writes did not wait for the replica while it had no feed, and reads expect to see them.
      long goal = replica.isPresent() ? feeding.frontier(opened.partition()) : 0;
      mounts.put(fetch, Mount.of(opened, group, replica, goal));
      replica.ifPresent(own -> own.files().restored(opened.manifest(), opened.previous()));
    }
    // Readers may find the replay with the first replica, and would apply what the next one misses.
    group
        .replay()
        .whileStill(_ -> {
          mounts.forEach(Fetch::offer);
          return true;
        });
    feeding.start(group);
  }

  @Override
  public void close() {
    joins.close();
    repairs.close();
  }
}
