package io.vecraft.program.assembly;

import com.google.common.base.Suppliers;
import io.vecraft.common.Release;
import io.vecraft.journal.api.CheckpointArchive;
import io.vecraft.journal.archive.Archive;
import io.vecraft.journal.archive.ArchiveRetention;
import io.vecraft.journal.archive.CheckpointStore;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.journal.archive.store.DirectoryStore;
import io.vecraft.journal.archive.store.EncryptedStore;
import io.vecraft.journal.archive.store.ObjectStore;
import io.vecraft.journal.clock.MachineTime;
import io.vecraft.journal.s3.S3Location;
import io.vecraft.journal.s3.S3Store;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.RestorePoint;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Where an archive is, and how it is used.
 *
 * @param place a directory, its {@code file:} URL, or {@code s3://BUCKET/PREFIX}
 * @param interval between two uploads, 1 to 300 seconds
 * @param credentials directory of the files {@code accessKeyId} and {@code secretAccessKey}; empty:
 *     credentials are found as by other programs that use S3
 * @param window how far back every moment is kept, an hour to ten years; zero: without end
 * @param keyFile with the keys of an encrypted archive
 */
public record ArchiveSettings(
    String place,
    Duration interval,
    Optional<Path> credentials,
    Duration window,
    CheckpointSettings checkpoints,
    Optional<Path> keyFile) {
  public static final Duration INTERVAL_DEFAULT = Duration.ofSeconds(10);
  public static final Duration WINDOW_DEFAULT = Duration.ofDays(7);

  private static final Duration INTERVAL_MAX = Duration.ofSeconds(300);
  private static final Duration WINDOW_MIN = Duration.ofHours(1);
  private static final Duration WINDOW_MAX = Duration.ofDays(3_650);
  private static final String S3 = "s3:";
  private static final String FILE = "file:";
  private static final Pattern URL = Pattern.compile("([a-z][a-z0-9+]+):.*");

  public ArchiveSettings {
    if (place.isBlank()) {
      throw new IllegalArgumentException("the place of the archive is empty");
    }
    if (place.startsWith(S3)) {
      // Says what is wrong with it.
      S3Location unused = S3Location.parse(place);
    } else if (URL.matcher(place).matches() && !place.startsWith(FILE)) {
      throw new IllegalArgumentException(
          "an archive is a directory or s3://BUCKET/PREFIX, not \"" + place + "\"");
    }
    if (interval.compareTo(Duration.ofSeconds(1)) < 0 || interval.compareTo(INTERVAL_MAX) > 0) {
      throw new IllegalArgumentException(
          "archive-interval-s %d not in 1..%d"
              .formatted(interval.toSeconds(), INTERVAL_MAX.toSeconds()));
    }
    if (!window.isZero()
        && (window.compareTo(WINDOW_MIN) < 0 || window.compareTo(WINDOW_MAX) > 0)) {
      throw new IllegalArgumentException(
          "archive-window-s %d not in %d..%d, and not 0"
              .formatted(window.toSeconds(), WINDOW_MIN.toSeconds(), WINDOW_MAX.toSeconds()));
    }
  }

  /** Settings with the usual checkpoints. */
  public ArchiveSettings(
      String place, Duration interval, Optional<Path> credentials, Duration window) {
    this(place, interval, credentials, window, CheckpointSettings.DEFAULTS, Optional.empty());
  }

  /** Settings with the usual window. */
  public ArchiveSettings(String place, Duration interval, Optional<Path> credentials) {
    this(place, interval, credentials, WINDOW_DEFAULT);
  }

  /** Settings of a reader, or of a writer with the usual interval. */
  public ArchiveSettings(String place) {
    this(place, INTERVAL_DEFAULT, Optional.empty());
  }

  /** The same with other checkpoints. */
  public ArchiveSettings with(CheckpointSettings other) {
    return new ArchiveSettings(place, interval, credentials, window, other, keyFile);
  }

  /** The same with a key file, which is read at each use. */
  public ArchiveSettings withKeys(Optional<Path> file) {
    return new ArchiveSettings(place, interval, credentials, window, checkpoints, file);
  }

  /** Opens the archive, which is created in an empty place. */
  public Archive create() {
    return Archive.create(store(), Release.VERSION);
  }

  /** The archive of a cluster, for a reader: an empty place stays empty. */
  public ClusterArchive of(ClusterRecord cluster) {
    return Archive.at(store(), Release.VERSION)
        .cluster(cluster.getClusterId(), cluster.getIncarnation());
  }

  /** The checkpoints with which a restored cluster may begin; the store is not asked yet. */
  public CheckpointArchive checkpointsOf(RestorePoint restored) {
    return new CheckpointStore(
            Suppliers.memoize(() ->
                Archive.at(store(), Release.VERSION)
                    .cluster(restored.getClusterId(), restored.getIncarnation())))
        .upTo(restored.getStamp(), _ -> true);
  }

  /**
   * Cleans the archive of a cluster.
   *
   * @param requests how long request ids are remembered
   * @param audit how long audit events are kept
   * @param isResponsible whether this process is the one that should do it
   * @param time the clock of the machine
   */
  public ArchiveRetention retention(
      Supplier<ClusterArchive> cluster,
      Duration requests,
      Duration audit,
      BooleanSupplier isResponsible,
      MachineTime time) {
    return new ArchiveRetention(
        cluster,
        new ArchiveRetention.Rules(window, requests, audit, checkpoints.kept()),
        isResponsible,
        () -> Instant.ofEpochMilli(time.millis()));
  }

  /** Opens an existing archive. */
  public Archive open() {
    return Archive.open(store(), Release.VERSION);
  }

  /** The databases in the place; none only if it has answered that it is empty. */
  public List<ClusterArchive> databases() {
    return Archive.at(store(), Release.VERSION).isEmpty() ? List.of() : open().clusters();
  }

  /** The place as it can be given from any working directory. */
  String name() {
    return place.startsWith(S3) ? place : store().toString();
  }

  /** The place as its store names it, without connecting. */
  String storeName() {
    return place.startsWith(S3) ? S3Location.parse(place).toString() : name();
  }

  EncryptedStore store() {
    return new EncryptedStore(plainStore(), keyFile);
  }

  private ObjectStore plainStore() {
    if (place.startsWith(S3)) {
      return S3Store.open(S3Location.parse(place), credentials);
    }
    return new DirectoryStore(place.startsWith(FILE) ? Path.of(URI.create(place)) : Path.of(place));
  }
}
