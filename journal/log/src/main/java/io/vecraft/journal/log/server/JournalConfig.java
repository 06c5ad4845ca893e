package io.vecraft.journal.log.server;

import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.partition.PartitionSettings;
import io.vecraft.journal.log.segment.SegmentSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Settings of a journal server; immutable.
 *
 * @param directory where the journal lives; made when absent
 * @param partitions the partitions of a new journal; an existing one must have the same
 * @param segmentBytes a segment is sealed once it has grown to this, 64 KiB to 1 GiB
 * @param segmentAge a segment is sealed by the first write that finds it older than this
 * @param dedupWindow how long a request id is remembered, measured in stamps
 * @param dedupBytes memory a partition's remembered request ids may take; the oldest go first
 * @param limits what may be in flight and on disk
 * @param scrubEvery how often the sealed segments are read through and verified; zero: never
 * @param acceptLoss start although records are damaged: what follows the damage is set aside, and
 *     the loss is recorded
 * @param space when old segments of a replicated journal are removed
 */
public record JournalConfig(
    Path directory,
    Partitions partitions,
    long segmentBytes,
    Duration segmentAge,
    Duration dedupWindow,
    long dedupBytes,
    JournalLimits limits,
    Duration scrubEvery,
    boolean acceptLoss,
    SpaceSettings space) {

  public JournalConfig {
    if (segmentBytes < 1 << 16 || segmentBytes > 1 << 30) {
      throw new IllegalArgumentException(
          "segment bytes " + segmentBytes + " not in 65536..1073741824");
    }
    if (segmentAge.isNegative() || segmentAge.isZero()) {
      throw new IllegalArgumentException("segment age " + segmentAge + " is not positive");
    }
    if (dedupWindow.isNegative() || dedupWindow.isZero()) {
      throw new IllegalArgumentException("dedup window " + dedupWindow + " is not positive");
    }
    if (dedupBytes < 1 << 16) {
      throw new IllegalArgumentException("dedup bytes " + dedupBytes + " below 65536");
    }
    if (scrubEvery.isNegative()) {
      throw new IllegalArgumentException("scrub interval " + scrubEvery + " is negative");
    }
  }

  /** The defaults, with two DATA partitions. */
  public static JournalConfig defaults(Path directory) {
    return new JournalConfig(
        directory,
        new Partitions(2),
        /* segmentBytes= */ 64L << 20,
        /* segmentAge= */ Duration.ofHours(24),
        /* dedupWindow= */ Duration.ofMinutes(30),
        /* dedupBytes= */ 64L << 20,
        JournalLimits.DEFAULTS,
        /* scrubEvery= */ Duration.ofHours(6),
        /* acceptLoss= */ false,
        SpaceSettings.DEFAULTS);
  }

  public JournalConfig withPartitions(Partitions value) {
    return with(c -> c.partitions = value);
  }

  public JournalConfig withSegmentBytes(long value) {
    return with(c -> c.segmentBytes = value);
  }

  public JournalConfig withDedup(Duration window, long bytes) {
    return with(c -> {
      c.dedupWindow = window;
      c.dedupBytes = bytes;
    });
  }

  public JournalConfig withLimits(JournalLimits value) {
    return with(c -> c.limits = value);
  }

  public JournalConfig withAcceptLoss(boolean value) {
    return with(c -> c.acceptLoss = value);
  }

  public JournalConfig withSpace(SpaceSettings value) {
    return with(c -> c.space = value);
  }

  /** Of a partition's segments. */
  SegmentSettings segments(int number, ClusterIdentity identity) {
    return new SegmentSettings(
        directory.resolve(JournalOpener.FOLDER + "%03d".formatted(number)),
        identity.segmentId(),
        identity.incarnation(),
        number,
        segmentBytes,
        segmentAge,
        acceptLoss);
  }

  /** Of a partition's decisions. */
  PartitionSettings partition(int number, ClusterIdentity identity) {
    return PartitionSettings.of(number, identity.partitions(), dedupWindow, dedupBytes);
  }

  private JournalConfig with(Consumer<Change> change) {
    var changed = new Change(this);
    change.accept(changed);
    return changed.done();
  }

  /** The settings while some of them are changed. */
  private static final class Change {
    private Path directory;
    private Partitions partitions;
    private long segmentBytes;
    private Duration segmentAge;
    private Duration dedupWindow;
    private long dedupBytes;
    private JournalLimits limits;
    private Duration scrubEvery;
    private boolean acceptLoss;
    private SpaceSettings space;

    Change(JournalConfig from) {
      directory = from.directory;
      partitions = from.partitions;
      segmentBytes = from.segmentBytes;
      segmentAge = from.segmentAge;
      dedupWindow = from.dedupWindow;
      dedupBytes = from.dedupBytes;
      limits = from.limits;
      scrubEvery = from.scrubEvery;
      acceptLoss = from.acceptLoss;
      space = from.space;
    }

    JournalConfig done() {
      return new JournalConfig(
          directory,
          partitions,
          segmentBytes,
          segmentAge,
          dedupWindow,
          dedupBytes,
          limits,
          scrubEvery,
          acceptLoss,
          space);
    }
  }
}
