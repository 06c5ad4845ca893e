package io.vecraft.journal.archive;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.Coverage.OfBase;
import io.vecraft.journal.archive.format.Base;
import io.vecraft.journal.archive.format.LogName;
import io.vecraft.journal.clock.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a listing of a cluster's archive has of its log: the bases, and the log objects of each
 * partition. Computes which of them a moment needs.
 *
 * @param bases the newest first
 * @param objects by partition
 */
record ArchivedLog(List<Base> bases, Map<Integer, List<LogName>> objects) {
  ArchivedLog {
    bases = List.copyOf(bases);
    objects = Map.copyOf(objects);
  }

  /** Lists the bases first: the log objects that they replace are deleted long after. */
  static ArchivedLog list(ClusterArchive archive, Iterable<Integer> partitions) {
    List<Base> bases = archive.bases();
    var objects = new TreeMap<Integer, List<LogName>>();
    for (int partition : partitions) {
      objects.put(partition, archive.log(partition, 1));
    }
    return new ArchivedLog(bases, objects);
  }

  /**
   * The newest range of each partition, with the base of a moment. Without gaps, this is what is
   * read to show the moment.
   *
   * @throws VecraftException {@code snapshot_expired} if the archive no longer has it
   */
  Map<Integer, Coverage> at(long stamp) {
    return find(stamp)
        .orElseThrow(() ->
            new VecraftException(
                ErrorCode.SNAPSHOT_EXPIRED,
                "%s is no longer in the archive, which has every moment from %s on%s"
                    .formatted(Stamp.instant(stamp), Stamp.instant(begin()), snapshots()),
                "moment"));
  }

  /** The same; empty if the archive no longer has it. */
  Optional<Map<Integer, Coverage>> find(long stamp) {
    Optional<Base> base = base(stamp);
    return base.isPresent() || isWhole() ? Optional.of(from(base)) : Optional.empty();
  }

  private Optional<Base> base(long stamp) {
    return bases.stream().filter(b -> b.has(stamp)).findFirst();
  }

  /**
   * What is read to show a moment, by partition. A range begins after offset 1 only if records up
   * to the moment may be in a gap.
   *
   * @param lastOffsets by partition: no record up to the moment has a higher offset
   * @throws VecraftException {@code snapshot_expired} if the archive no longer has it
   */
  Map<Integer, Coverage> covering(long stamp, Map<Integer, Long> lastOffsets) {
    Map<Integer, Coverage> newest = at(stamp);
    if (newest.values().stream().allMatch(range -> range.first() == 1)) {
      return newest;
    }
    BiPredicate<Integer, Coverage> reaches =
        (partition, range) -> range.reaches(stamp, lastOffsets.getOrDefault(partition, 0L));
    // A base that was written after a gap lacks what is before it; an older one or the log has it.
    var candidates = new ArrayList<Optional<Base>>();
    bases.stream().filter(b -> b.has(stamp)).forEach(b -> candidates.add(Optional.of(b)));
    candidates.add(Optional.empty());
    var chosen = new TreeMap<>(newest);
    for (Optional<Base> base : candidates) {
      chosen.replaceAll((partition, unused) -> ranges(base, partition).getFirst());
      if (chosen.entrySet().stream().allMatch(p -> reaches.test(p.getKey(), p.getValue()))) {
        return chosen;
      }
    }
    newest.forEach((partition, last) ->
        chosen.put(
            partition,
            ranges(stamp, partition).stream()
                .filter(range -> reaches.test(partition, range))
                .findFirst()
                .orElse(last)));
    return chosen;
  }

  /** All unbroken ranges of a partition, with the base of a moment. */
  List<Coverage> ranges(long stamp, int partition) {
    return ranges(base(stamp), partition);
  }

  private List<Coverage> ranges(Optional<Base> base, int partition) {
    return Coverage.ranges(
        base.flatMap(b ->
            Optional.ofNullable(b.parts().get(partition)).map(part -> new OfBase(b.id(), part))),
        objects.getOrDefault(partition, List.of()));
  }

  /** Of the objects of the log and of bases that begin before an offset, the one that ends last. */
  Optional<LogName> before(int partition, long offset) {
    return Stream.concat(
            objects.getOrDefault(partition, List.of()).stream(),
            bases.stream()
                .flatMap(base -> Optional.ofNullable(base.parts().get(partition)).stream())
                .flatMap(part -> part.objects().stream()))
        .filter(name -> name.first() < offset)
        .max(Comparator.comparingLong(LogName::last));
  }

  /** The first stamp from which on the archive has every moment; 0: from the beginning. */
  long begin() {
    return isWhole()
        ? 0
        : bases.stream().map(Base::from).min(Comparator.naturalOrder()).orElseThrow();
  }

  private String snapshots() {
    String moments =
        bases.stream()
            .flatMap(b -> b.snapshots().stream())
            .distinct()
            .sorted()
            .map(s -> Stamp.instant(s).toString())
            .collect(Collectors.joining(", "));
    return moments.isEmpty() ? "" : ", and the snapshots of " + moments;
  }

  /** Whether the log objects alone have all that there ever was in the archive. */
  private boolean isWhole() {
    return bases.stream()
        .flatMap(base -> base.parts().entrySet().stream())
        .allMatch(part -> {
          Coverage log = Coverage.newest(objects.getOrDefault(part.getKey(), List.of()));
          return log.first() <= part.getValue().first() && log.last() >= part.getValue().last();
        });
  }

  private Map<Integer, Coverage> from(Optional<Base> base) {
    return Stream.concat(
            objects.keySet().stream(), base.stream().flatMap(b -> b.parts().keySet().stream()))
        .distinct()
        .collect(
            Collectors.toMap(
                partition -> partition, partition -> ranges(base, partition).getLast()));
  }
}
