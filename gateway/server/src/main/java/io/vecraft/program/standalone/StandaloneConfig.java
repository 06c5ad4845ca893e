package io.vecraft.program.standalone;

import io.vecraft.edge.GatewayConfig;
import io.vecraft.edge.Origins;
import io.vecraft.edge.TlsFiles;
import io.vecraft.edge.audit.AuditSettings;
import io.vecraft.edge.limits.Limits;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.program.assembly.EngineLimit;
import io.vecraft.program.recovery.Past;
import io.vecraft.storage.replay.ReplayGate;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * How a standalone runs. Made by {@link #builder}, which has the defaults.
 *
 * @param dataDirectory everything durable lives below it; made when absent
 * @param gateway how clients are served; the server closes its models, and chooses its admin key
 * @param dataPartitions DATA partitions of a new data directory, 1 to 200; an existing one keeps
 *     its own
 * @param replicas storage nodes in the process, each with a replica of every shard, 1 to 8
 * @param engineLimits what the parts behind the gateway hold; every limit has a value
 * @param journalBytesMax all segments of the journal; above it writes get {@code back_pressure}
 * @param checkpointInterval how often storage nodes write what has changed, 1 ms to 1 day; after a
 *     restart they replay what came later
 * @param journalKeepBytes bytes of each partition of the journal that are kept when nothing needs
 *     them; 0 for all, {@link #KEEP_AUTO}, or empty for the default of the directory
 * @param archive where the journal is archived; empty: nowhere
 * @param past the moment to show instead of the data directory's own state, read-only
 * @param acceptLoss start although the journal is damaged, without the damaged records
 * @param time the clock of the machine, moved in experiments and tests
 * @param gates by the name of a storage node, what holds its replay back; for tests and
 *     measurements
 * @param cleanup how disk space is freed; changed in tests only
 * @param warmUp how long the searches of a round of warming may take, 0 to 60 s; 0 for no warming
 */
public record StandaloneConfig(
    Path dataDirectory,
    GatewayConfig gateway,
    int dataPartitions,
    int replicas,
    Map<EngineLimit, Long> engineLimits,
    long journalBytesMax,
    Duration checkpointInterval,
    OptionalLong journalKeepBytes,
    Optional<ArchiveSettings> archive,
    Optional<Past> past,
    boolean acceptLoss,
    MachineTime time,
    Function<String, ReplayGate> gates,
    CleanupSettings cleanup,
    Duration warmUp) {

  /** Keeps as much of the journal as fits the data and the disk. */
  public static final long KEEP_AUTO = Long.MAX_VALUE - 1;

  public static final int MAX_REPLICAS = 8;
  public static final Duration CHECKPOINT_INTERVAL_DEFAULT = Duration.ofSeconds(60);
  private static final int WARM_UP_SECONDS_MAX = 60;
  private static final Duration CHECKPOINT_INTERVAL_MAX = Duration.ofDays(1);

  /**
   * Files of a server's TLS identity, PEM.
   *
   * @param certificate certificate chain
   * @param key private key, PKCS#8
   */
  public record Tls(Path certificate, Path key) {
    /** The same files as the gateway takes them. */
    public TlsFiles files() {
      return new TlsFiles(certificate, key);
    }
  }

  public StandaloneConfig {
    engineLimits = Map.copyOf(EngineLimit.with(engineLimits));
    requireRange("data-partitions", dataPartitions, 1, 200);
    requireRange("replicas", replicas, 1, MAX_REPLICAS);
    if (past.isPresent() && gateway.audit().isChosen()) {
      throw new IllegalArgumentException(
          "a server of the past accepts no writes, so it records nothing: leave out --audit and its"
              + " other options");
    }
    requireRange("warm-up-s", warmUp.toSeconds(), 0, WARM_UP_SECONDS_MAX);
    if (journalBytesMax < 1 << 20) {
      throw new IllegalArgumentException(
          "journal-bytes-max " + journalBytesMax + " is below " + (1 << 20));
    }
    if (checkpointInterval.toMillis() < 1
        || checkpointInterval.compareTo(CHECKPOINT_INTERVAL_MAX) > 0) {
      throw new IllegalArgumentException(
          "checkpoint-interval-ms %d not in 1..%d"
              .formatted(checkpointInterval.toMillis(), CHECKPOINT_INTERVAL_MAX.toMillis()));
    }
    if (journalKeepBytes.orElse(0) < 0) {
      throw new IllegalArgumentException(
          "journal-keep-bytes " + journalKeepBytes.getAsLong() + " is below 0");
    }
  }

  /** The value of a limit of the parts behind the gateway. */
  public long limit(EngineLimit limit) {
    return engineLimits.getOrDefault(limit, limit.byDefault());
  }

  /** A builder with the defaults: loopback, port 8750, two DATA partitions, one replica, no TLS. */
  public static Builder builder(Path dataDirectory) {
    return new Builder(dataDirectory);
  }

  private static void requireRange(String name, long value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(name + " " + value + " not in " + min + ".." + max);
    }
  }

  /** Collects settings; not for use by several threads. */
  public static final class Builder {
    private final Path dataDirectory;
    private GatewayConfig.Builder gateway = GatewayConfig.builder();
    private int dataPartitions = 2;
    private int replicas = 1;
    private Map<EngineLimit, Long> engineLimits = Map.of();
    private long journalBytesMax = 1L << 40;
    private Duration checkpointInterval = CHECKPOINT_INTERVAL_DEFAULT;
    private OptionalLong journalKeepBytes = OptionalLong.empty();
    private Optional<ArchiveSettings> archive = Optional.empty();
    private Optional<Past> past = Optional.empty();
    private boolean acceptLoss;
    private MachineTime time = MachineTime.SYSTEM;
    private Function<String, ReplayGate> gates = node -> ReplayGate.OPEN;
    private CleanupSettings cleanup = CleanupSettings.DEFAULTS;
    private Duration warmUp = Duration.ZERO;

    private Builder(Path dataDirectory) {
      this.dataDirectory = dataDirectory.toAbsolutePath().normalize();
    }

    /**
     * Replaces all settings of the gateway. The methods named after one of them change that one.
     */
    public Builder gateway(GatewayConfig value) {
      gateway = value.toBuilder();
      return this;
    }

    public Builder host(String value) {
      gateway.host(value);
      return this;
    }

    public Builder port(int value) {
      gateway.port(value);
      return this;
    }

    public Builder dataPartitions(int value) {
      dataPartitions = value;
      return this;
    }

    public Builder replicas(int value) {
      replicas = value;
      return this;
    }

    public Builder tls(Optional<Tls> value) {
      gateway.tls(value.map(Tls::files));
      return this;
    }

    public Builder requireKeys(boolean value) {
      gateway.requireKeys(value);
      return this;
    }

    public Builder allowedHosts(List<String> value) {
      gateway.allowedHosts(value);
      return this;
    }

    public Builder origins(Origins value) {
      gateway.origins(value);
      return this;
    }

    public Builder console(boolean value) {
      gateway.console(value);
      return this;
    }

    public Builder qdrantPorts(List<Integer> value) {
      gateway.qdrantPorts(value);
      return this;
    }

    public Builder qdrantSmallNumbers(boolean value) {
      gateway.qdrantSmallNumbers(value);
      return this;
    }

    public Builder issuers(Optional<Path> value) {
      gateway.issuers(value);
      return this;
    }

    public Builder embeddingKeys(Optional<Path> value) {
      gateway.embeddingKeys(value);
      return this;
    }

    public Builder embeddingUrls(List<URI> value) {
      gateway.embeddingUrls(value);
      return this;
    }

    public Builder models(LocalModels value) {
      gateway.models(value);
      return this;
    }

    public Builder limits(Limits value) {
      gateway.limits(value);
      return this;
    }

    /** Changed limits of the parts behind the gateway; the others keep their defaults. */
    public Builder engineLimits(Map<EngineLimit, Long> changes) {
      engineLimits = Map.copyOf(changes);
      return this;
    }

    public Builder journalBytesMax(long value) {
      journalBytesMax = value;
      return this;
    }

    public Builder checkpointInterval(Duration value) {
      checkpointInterval = value;
      return this;
    }

    public Builder journalKeepBytes(long value) {
      return journalKeepBytes(OptionalLong.of(value));
    }

    public Builder journalKeepBytes(OptionalLong value) {
      journalKeepBytes = value;
      return this;
    }

    public Builder archive(Optional<ArchiveSettings> value) {
      archive = value;
      return this;
    }

    public Builder past(Optional<Past> value) {
      past = value;
      return this;
    }

    public Builder acceptLoss(boolean value) {
      acceptLoss = value;
      return this;
    }

    public Builder time(MachineTime value) {
      time = value;
      return this;
    }

    public Builder gates(Function<String, ReplayGate> value) {
      gates = value;
      return this;
    }

    public Builder cleanup(CleanupSettings value) {
      cleanup = value;
      return this;
    }

    public Builder audit(AuditSettings value) {
      gateway.audit(value);
      return this;
    }

    public Builder warmUp(Duration value) {
      warmUp = value;
      return this;
    }

    /**
     * The settings.
     *
     * @throws IllegalArgumentException that names the setting and its range
     */
    public StandaloneConfig build() {
      return new StandaloneConfig(
          dataDirectory,
          gateway.build(),
          dataPartitions,
          replicas,
          engineLimits,
          journalBytesMax,
          checkpointInterval,
          journalKeepBytes,
          archive,
          past,
          acceptLoss,
          time,
          gates,
          cleanup,
          warmUp);
    }
  }
}
