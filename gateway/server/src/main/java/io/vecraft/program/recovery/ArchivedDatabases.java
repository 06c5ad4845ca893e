package io.vecraft.program.recovery;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.Archive;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.program.assembly.ArchiveSettings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The databases of an archive. {@code ID} names the newest incarnation of one, {@code ID/N} any.
 */
public final class ArchivedDatabases {
  private final Archive archive;
  private final List<ClusterArchive> newest;

  private ArchivedDatabases(Archive archive) {
    this.archive = archive;
    this.newest = archive.clusters();
  }

  /**
   * Lists them.
   *
   * @throws VecraftException {@code not_found} if there is no archive, or it is empty
   */
  public static ArchivedDatabases of(ArchiveSettings settings) {
    var databases = new ArchivedDatabases(settings.open());
    if (databases.newest.isEmpty()) {
      throw new VecraftException(
          ErrorCode.NOT_FOUND, "the archive " + databases.archive + " is empty", "archive_cluster");
    }
    return databases;
  }

  /**
   * The database with a name, or the only one.
   *
   * @throws VecraftException that describes all of them, if that is not exactly one
   */
  public ClusterArchive choose(Optional<String> name) {
    List<ClusterArchive> wanted = name.map(this::named).orElse(newest);
    if (wanted.size() == 1) {
      return wanted.getFirst();
    }
    throw new VecraftException(
        wanted.isEmpty() ? ErrorCode.NOT_FOUND : ErrorCode.INVALID_ARGUMENT,
        ("the archive %s has %s\n\n%s\n\nTo choose a cluster, add --cluster ID (for 'standalone"
                + " --at' --archive-cluster, for journal nodes --restore-cluster, on Kubernetes restore.cluster)")
            .formatted(
                archive,
                name.map(id -> "no database " + id + ", but:").orElse("several databases:"),
                text(describeAll())),
        "archive_cluster");
  }

  private List<ClusterArchive> named(String name) {
    return newest.stream()
        .filter(c -> name.startsWith(c.clusterId()))
        .flatMap(c -> archive.incarnations(c.clusterId()).stream())
        .filter(c -> name(c).equals(name) || fullName(c).equals(name))
        .toList();
  }

  private String name(ClusterArchive cluster) {
    return newest.stream().anyMatch(c -> fullName(c).equals(fullName(cluster)))
        ? cluster.clusterId()
        : fullName(cluster);
  }

  private static String fullName(ClusterArchive cluster) {
    return cluster.clusterId() + "/" + cluster.incarnation();
  }

  /** The newest incarnation of each. */
  public List<ClusterArchive> newest() {
    return newest;
  }

  /** Describes one of them. */
  public DatabaseSummary describe(ClusterArchive cluster) {
    return DatabaseSummary.of(name(cluster), cluster);
  }

  /** Describes all incarnations of all, the one with the newest moment last. */
  public List<DatabaseSummary> describeAll() {
    return newest.stream()
        .flatMap(c -> archive.incarnations(c.clusterId()).stream())
        .map(this::describe)
        .sorted(DatabaseSummary.BY_NEWEST_MOMENT)
        .toList();
  }

  /** Descriptions for people. */
  public static String text(List<DatabaseSummary> databases) {
    return databases.stream().map(DatabaseSummary::text).collect(Collectors.joining("\n\n"));
  }
}
