package io.vecraft.journal.log.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Settings of a node that replicates partitions; immutable.
 *
 * @param self this node
 * @param members of every partition when the cluster is made, the same list on all of them; later
 *     each partition's own log says who its members are. A node that is not among them waits to be
 *     added
 * @param clusterId nodes of different clusters never speak to each other
 * @param directory where the consensus logs are kept, of this node alone
 * @param electionTimeoutMin a follower sleeps again and again, for this long at least, and stands
 *     for election when it has heard nothing during the whole of one such sleep; heartbeats are
 *     sent at half of it
 * @param electionTimeoutMax longest such sleep, so that it is noticed after twice as long at the
 *     latest; a leader that reaches no majority for this long steps down
 * @param entryBytes the largest entry; it sizes a buffer of every partition
 * @param pendingBytes entries of one partition proposed and not decided; above it {@code
 *     back_pressure}
 * @param pendingEntries the same, counted
 * @param checkpointBytes a partition's segments are synced and the applied position is noted after
 *     this many bytes
 * @param checkpointEntries and after this many entries; what a restart replays at most
 * @param logBytes of entries that all partitions together keep for members that lag or are away
 *     ({@link LogBudget}); one that comes back later gets another replica's files instead
 * @param reserveBytes free space of the disk below which this node takes no entries from leaders
 * @param tls certificates with which replicas prove themselves to each other; empty: the Raft port
 *     is open to whoever reaches it
 */
public record RaftConfig(
    RaftMember self,
    List<RaftMember> members,
    UUID clusterId,
    Path directory,
    Duration electionTimeoutMin,
    Duration electionTimeoutMax,
    int entryBytes,
    long pendingBytes,
    int pendingEntries,
    long checkpointBytes,
    int checkpointEntries,
    long logBytes,
    long reserveBytes,
    Optional<RaftTls> tls) {
  static final int ENTRY_BYTES_MIN = 64 << 10;
  static final int ENTRY_BYTES_MAX = 128 << 20;

  public RaftConfig {
    members = List.copyOf(members);
    if (members.stream().map(RaftMember::name).distinct().count() < members.size()) {
      throw new IllegalArgumentException("two members of one name in " + members);
    }
    if (electionTimeoutMin.toMillis() < 50
        || electionTimeoutMax.compareTo(electionTimeoutMin) <= 0
        || electionTimeoutMax.toMinutes() > 1) {
      throw new IllegalArgumentException(
          "election timeout %s to %s, not rising between 50 ms and 1 min"
              .formatted(electionTimeoutMin, electionTimeoutMax));
    }
    if (entryBytes < ENTRY_BYTES_MIN || entryBytes > ENTRY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "entry bytes %d not in %d..%d".formatted(entryBytes, ENTRY_BYTES_MIN, ENTRY_BYTES_MAX));
    }
    if (pendingBytes < entryBytes || pendingEntries < 2) {
      throw new IllegalArgumentException("pending entries do not hold one of the largest size");
    }
    if (checkpointBytes < 1 || checkpointEntries < 1 || logBytes < 1 || reserveBytes < 0) {
      throw new IllegalArgumentException("a limit of the log is not positive");
    }
  }

  /** The defaults, without TLS. */
  public static RaftConfig defaults(
      RaftMember self, List<RaftMember> members, UUID clusterId, Path directory) {
    return new RaftConfig(
        self,
        members,
        clusterId,
        directory,
        /* electionTimeoutMin= */ Duration.ofSeconds(1),
        /* electionTimeoutMax= */ Duration.ofSeconds(2),
        /* entryBytes= */ 4 << 20,
        /* pendingBytes= */ 64L << 20,
        /* pendingEntries= */ 4096,
        /* checkpointBytes= */ 64L << 20,
        /* checkpointEntries= */ 20_000,
        /* logBytes= */ 1L << 30,
        /* reserveBytes= */ 0,
        Optional.empty());
  }

  public RaftConfig withElectionTimeout(Duration min, Duration max) {
    return with(c -> {
      c.electionTimeoutMin = min;
      c.electionTimeoutMax = max;
    });
  }

  public RaftConfig withEntryBytes(int value) {
    return with(c -> {
      c.entryBytes = value;
      c.pendingBytes = Math.max(pendingBytes, value);
    });
  }

  public RaftConfig withCheckpoint(long bytes, int entries) {
    return with(c -> {
      c.checkpointBytes = bytes;
      c.checkpointEntries = entries;
    });
  }

  public RaftConfig withLogBytes(long value) {
    return with(c -> c.logBytes = value);
  }

  public RaftConfig withReserveBytes(long value) {
    return with(c -> c.reserveBytes = value);
  }

  /** Of one partition; not less than an entry takes. */
  public RaftConfig withPendingBytes(long value) {
    return with(c -> c.pendingBytes = Math.max(value, entryBytes));
  }

  public RaftConfig withTls(Optional<RaftTls> value) {
    return with(c -> c.tls = value);
  }

  private RaftConfig with(Consumer<Change> change) {
    var changed = new Change(this);
    change.accept(changed);
    return changed.done();
  }

  /** The settings while some of them are changed. */
  private static final class Change {
    private RaftMember self;
    private List<RaftMember> members;
    private UUID clusterId;
    private Path directory;
    private Duration electionTimeoutMin;
    private Duration electionTimeoutMax;
    private int entryBytes;
    private long pendingBytes;
    private int pendingEntries;
    private long checkpointBytes;
    private int checkpointEntries;
    private long logBytes;
    private long reserveBytes;
    private Optional<RaftTls> tls;

    Change(RaftConfig from) {
      self = from.self;
      members = from.members;
      clusterId = from.clusterId;
      directory = from.directory;
      electionTimeoutMin = from.electionTimeoutMin;
      electionTimeoutMax = from.electionTimeoutMax;
      entryBytes = from.entryBytes;
      pendingBytes = from.pendingBytes;
      pendingEntries = from.pendingEntries;
      checkpointBytes = from.checkpointBytes;
      checkpointEntries = from.checkpointEntries;
      logBytes = from.logBytes;
      reserveBytes = from.reserveBytes;
      tls = from.tls;
    }

    RaftConfig done() {
      return new RaftConfig(
          self,
          members,
          clusterId,
          directory,
          electionTimeoutMin,
          electionTimeoutMax,
          entryBytes,
          pendingBytes,
          pendingEntries,
          checkpointBytes,
          checkpointEntries,
          logBytes,
          reserveBytes,
          tls);
    }
  }
}
