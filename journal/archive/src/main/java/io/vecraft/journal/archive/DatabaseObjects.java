package io.vecraft.journal.archive;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.journal.archive.format.LogObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Lists the objects of a database in all its incarnations, whether any moment needs them or not.
 */
record DatabaseObjects(ClusterArchive archive) {

  private static final int PAGE = 1_000;
  private static final Duration WRITE_TIME = Duration.ofSeconds(3);

  /** The full names of all objects. */
  List<String> all() {
    return folders(Archive.folder(archive.clusterId())).flatMap(this::objects).toList();
  }

  /** Those with records of some partitions: the log, the bases and the lineage. */
  List<String> withRecords(IntPredicate partitions) {
    return archive.incarnations().stream()
        .flatMap(part -> Stream.of("log", "condensed", "lineage").map(part::path))
        .flatMap(kind ->
            archive.store().folders(kind).stream()
                .filter(name -> name.matches("\\d{3}") && partitions.test(Integer.parseInt(name)))
                .map(name -> kind + "/" + name))
        .flatMap(this::objects)
        .toList();
  }

  /** An object with records; empty if it has been deleted since it was listed. */
  Optional<LogObject> read(String name) {
    return archive.found(name).map(content -> LogObject.read(name, content));
  }

  /** The temporary files that outlast a usual write. Deleting one at worst makes its write fail. */
  List<String> abandoned() {
    List<String> found = unfinished();
    if (found.isEmpty()) {
      return found;
    }
    Uninterruptibles.sleepUninterruptibly(WRITE_TIME);
    return unfinished().stream().filter(found::contains).toList();
  }

  private List<String> unfinished() {
    return folders(Archive.folder(archive.clusterId()))
        .flatMap(
            folder -> archive.store().unfinished(folder).stream().map(name -> folder + "/" + name))
        .toList();
  }

  private Stream<String> folders(String root) {
    return Stream.concat(
        Stream.of(root),
        archive.store().folders(root).stream().flatMap(name -> folders(root + "/" + name)));
  }

  private Stream<String> objects(String folder) {
    return Stream.iterate(
            archive.store().list(folder, "", PAGE),
            page -> !page.isEmpty(),
            page ->
                page.size() < PAGE ? List.of() : archive.store().list(folder, page.getLast(), PAGE))
        .flatMap(List::stream)
        .map(name -> folder + "/" + name);
  }
}
