package io.vecraft.program.role;

import io.vecraft.common.net.FreePorts;
import io.vecraft.common.rpc.HostAndPort;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.catalog.store.EtcdSettings;
import io.vecraft.journal.catalog.store.MetaStore;
import io.vecraft.journal.catalog.store.SqliteMetaStore;
import io.vecraft.journal.catalog.store.Transaction;
import io.vecraft.journal.log.server.SpaceSettings;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.recovery.Past;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The journal nodes of a cluster in this process, with SQLite as their metadata store. */
final class JournalNodes implements AutoCloseable {
  static final Duration CLOCK_OFFSET = Duration.ofMinutes(1);
  private static final int DATA_PARTITIONS = 2;

  private final Path directory;
  private final MetaStore store;
  private final JournalMembers members;
  private final Map<String, Ports> ports = new LinkedHashMap<>();
  private final Map<String, Node> running = new LinkedHashMap<>();

  private List<HostAndPort> join = List.of();
  private Optional<ArchiveSettings> archive = Optional.empty();

  private record Ports(HostAndPort internal, HostAndPort raft) {}

  /** Nodes that have not been started; those of other names are spares. */
  JournalNodes(Path directory, List<String> members) {
    this.directory = directory;
    this.store = SqliteMetaStore.open(directory.resolve("meta.db"));
    this.members =
        JournalMembers.of(
            members.stream()
                .map(name -> name + "=" + ports(name).internal + "/" + ports(name).raft)
                .collect(Collectors.joining(",")));
  }

  private Ports ports(String name) {
    return ports.computeIfAbsent(
        name,
        _ ->
            new Ports(
                new HostAndPort("127.0.0.1", FreePorts.next()),
                new HostAndPort("127.0.0.1", FreePorts.next())));
  }

  /**
   * Has nodes archive there, and continue what it has. The file {@code clock} moves their clocks.
   */
  void continueArchive(ArchiveSettings place) {
    archive = Optional.of(place);
  }

  /** Lets the nodes that start from now on ask to join, as these may. */
  void join(List<String> names) {
    join = names.stream().map(this::address).toList();
  }

  HostAndPort address(String name) {
    return ports(name).internal;
  }

  List<String> running() {
    return List.copyOf(running.keySet());
  }

  void start(String name) throws IOException {
    start(name, NodePool.SHARED);
  }

  void start(String name, String pool) throws IOException {
    var common =
        new NodeSettings(
            name,
            address(name),
            Optional.empty(),
            Optional.empty(),
            () -> "",
            EtcdSettings.plain(List.of(URI.create("http://unused.invalid")), "/"),
            Optional.empty(),
            false,
            CLOCK_OFFSET,
            archive.map(_ -> directory.resolve("clock")));
    var settings =
        new JournalRole.Settings(
            Files.createDirectories(directory.resolve(name)),
            pool,
            Optional.of(members),
            join,
            Optional.of(ports(name).raft),
            DATA_PARTITIONS,
            Duration.ofMillis(500),
            Map.of(),
            1L << 30,
            1 << 20,
            SpaceSettings.DEFAULTS,
            archive,
            Duration.ofHours(1),
            archive.map(place -> new Past(place, "latest", Optional.empty())),
            archive.isPresent());
    running.put(name, Node.start(common, Roles.NONE.with(settings), () -> store(_ -> {})));
  }

  void stop(String name) {
    running.remove(name).close();
  }

  /** Stops them together, so that they do not wait for each other to take over. */
  void stopAll() throws InterruptedException {
    for (Thread closing :
        running.values().stream().map(node -> Thread.ofVirtual().start(node::close)).toList()) {
      closing.join();
    }
    running.clear();
  }

  /** The store for one process, which may close it. */
  MetaStore store(Consumer<Transaction> beforeEach) {
    return new SharedStore(store, beforeEach);
  }

  @Override
  public void close() throws InterruptedException {
    stopAll();
    store.close();
  }

  private record SharedStore(MetaStore store, Consumer<Transaction> beforeEach)
      implements MetaStore {
    @Override
    public Optional<Entry> get(String key) {
      return store.get(key);
    }

    @Override
    public Listing snapshot(String prefix) {
      return store.snapshot(prefix);
    }

    @Override
    public OptionalLong transact(Transaction transaction) {
      beforeEach.accept(transaction);
      return store.transact(transaction);
    }

    @Override
    public Watch watch(String prefix, long afterRevision, Listener listener) {
      return store.watch(prefix, afterRevision, listener);
    }

    @Override
    public long revision() {
      return store.revision();
    }

    @Override
    public Lease grant(Duration timeToLive) {
      return store.grant(timeToLive);
    }

    @Override
    public void close() {}
  }
}
