package io.vecraft.journal.log.server;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.log.segment.DiskFiles;
import io.vecraft.journal.log.segment.FileAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a journal directory belongs to. Kept in its file {@value #FILE}, which a person can read:
 * one {@code key=value} a line, the last a checksum of those before.
 *
 * @param clusterId made with the journal
 * @param incarnation from 1; raised by a restore and by an accepted loss, so that what was given
 *     out before (tokens, checkpoints) is recognised
 * @param partitions those that the journal was made with; the SYSTEM log names those added since
 * @param ancestors ids of the clusters that this one was restored or copied from, the oldest first
 * @param formerIds that the directory had before it got this one, the oldest first
 */
public record ClusterIdentity(
    UUID clusterId,
    long incarnation,
    Partitions partitions,
    List<UUID> ancestors,
    List<UUID> formerIds) {
  public static final String FILE = "identity";
  private static final int FORMAT = 1;
  private static final String ANCESTORS = "ancestors";
  private static final String FORMER_IDS = "former_ids";
  private static final int MAX_BYTES = 1 << 16;

  public ClusterIdentity {
    ancestors = List.copyOf(ancestors);
    formerIds = List.copyOf(formerIds);
    if (incarnation < 1) {
      throw new IllegalArgumentException("incarnation " + incarnation + " below 1");
    }
  }

  /** The identity of a directory that has had no other. */
  public ClusterIdentity(
      UUID clusterId, long incarnation, Partitions partitions, List<UUID> ancestors) {
    this(clusterId, incarnation, partitions, ancestors, List.of());
  }

  /** The identity of a cluster that was not restored from another one. */
  public ClusterIdentity(UUID clusterId, long incarnation, Partitions partitions) {
    this(clusterId, incarnation, partitions, List.of());
  }

  /** The identity of a journal that is being made. */
  static ClusterIdentity create(Partitions partitions) {
    return new ClusterIdentity(UUID.randomUUID(), 1, partitions);
  }

  ClusterIdentity nextIncarnation() {
    return new ClusterIdentity(clusterId, incarnation + 1, partitions, ancestors, formerIds);
  }

  /** The id in the headers of segments, which stays when the directory gets a new identity. */
  UUID segmentId() {
    return formerIds.isEmpty() ? clusterId : formerIds.getFirst();
  }

  /**
   * Gives the directory of a journal with one replica a new id. Only this file changes.
   *
   * @throws VecraftException {@code unavailable} while a server uses the directory
   */
  public static ClusterIdentity renew(Path directory) {
    try (DirectoryLock _ = DirectoryLock.take(directory, "lock")) {
      ClusterIdentity old = read(directory).orElseThrow();
      var renewed =
          new ClusterIdentity(
              UUID.randomUUID(),
              old.incarnation,
              old.partitions,
              List.of(old.clusterId),
              Stream.concat(old.formerIds.stream(), Stream.of(old.clusterId)).toList());
      renewed.write(new DiskFiles(), directory);
      return renewed;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to " + directory, e);
    }
  }

  /**
   * The identity of a journal's directory; empty if there is none yet.
   *
   * @throws VecraftException {@code data_damaged} when it cannot be read
   */
  public static Optional<ClusterIdentity> read(Path directory) {
    try {
      return read(new DiskFiles(), directory);
    } catch (IOException e) {
      throw new VecraftException(
          ErrorCode.DATA_DAMAGED, "the identity in " + directory + " cannot be read: " + e);
    }
  }

  /** The identity of a directory; empty if it has none. */
  static Optional<ClusterIdentity> read(FileAccess files, Path directory) throws IOException {
    Path path = directory.resolve(FILE);
    Optional<String> text = CheckedFile.read(files, path, MAX_BYTES);
    return text.isEmpty() ? Optional.empty() : Optional.of(parse(path, text.get()));
  }

  private static ClusterIdentity parse(Path path, String text) {
    Map<String, String> values = new HashMap<>();
    text.lines()
        .forEach(line -> {
          int at = line.indexOf('=');
          values.put(line.substring(0, Math.max(0, at)), line.substring(at + 1));
        });
    try {
      int format = Integer.parseInt(values.getOrDefault("format", ""));
      if (format != FORMAT) {
        throw CheckedFile.damaged(path, "format " + format + ", this program reads " + FORMAT);
      }
      return new ClusterIdentity(
          UUID.fromString(values.getOrDefault("cluster_id", "")),
          Long.parseLong(values.getOrDefault("incarnation", "")),
          new Partitions(Integer.parseInt(values.getOrDefault("data_partitions", ""))),
          ids(values, ANCESTORS),
          ids(values, FORMER_IDS));
    } catch (IllegalArgumentException e) {
      throw CheckedFile.damaged(path, e.toString());
    }
  }

  private static List<UUID> ids(Map<String, String> values, String key) {
    return Splitter.on(',')
        .omitEmptyStrings()
        .splitToStream(values.getOrDefault(key, ""))
        .map(UUID::fromString)
        .toList();
  }

  private static String line(String key, List<UUID> ids) {
    return ids.isEmpty() ? "" : key + "=" + Joiner.on(',').join(ids) + "\n";
  }

  /** Writes the identity, atomically and durably. */
  void write(FileAccess files, Path directory) throws IOException {
    String text =
        "format=%d\ncluster_id=%s\nincarnation=%d\ndata_partitions=%d\n"
            .formatted(FORMAT, clusterId, incarnation, partitions.dataPartitions());
    CheckedFile.write(
        files, directory, FILE, text + line(ANCESTORS, ancestors) + line(FORMER_IDS, formerIds));
  }
}
