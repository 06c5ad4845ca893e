package io.vecraft.journal.archive;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.CollectionState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The gaps before a moment. They prevent its restore while a collection exists that they affect.
 *
 * @param all the last one of each partition
 * @param collections of the moment
 */
record MomentGaps(List<Gap> all, List<CollectionState> collections) {
  static final String REMEDY =
      "The running database heals its archive by itself; `vecraft snapshot info` lists the moments that can be restored";

  /** Those that prevent the restore. */
  List<Gap> harmful() {
    return all.stream().filter(gap -> collections.stream().anyMatch(gap::affects)).toList();
  }

  /** Why the moment cannot be restored, and what to do; empty if it can. */
  Optional<String> problem() {
    return loss().map(loss -> loss + ". " + REMEDY);
  }

  /** What is missing, and of which collections; empty if the moment can be restored. */
  Optional<String> loss() {
    List<Gap> harmful = harmful();
    if (harmful.isEmpty()) {
      return Optional.empty();
    }
    String names =
        collections.stream()
            .filter(collection -> harmful.stream().anyMatch(gap -> gap.affects(collection)))
            .map(collection -> collection.getDefinition().getName())
            .collect(Collectors.joining(", "));
    long before = harmful.stream().mapToLong(Gap::before).min().orElseThrow();
    String earlier =
        before == 0
            ? ""
            : ". The last version before the gap is %d (%s)"
                .formatted(before, Stamp.instant(before));
    return Optional.of(
        "%s. Collections that cannot be restored: %s%s"
            .formatted(Gap.describe(harmful), names, earlier));
  }

  /** Throws the {@link #problem} as {@code snapshot_expired}. */
  void requireHarmless() {
    Optional<String> problem = problem();
    if (problem.isPresent()) {
      throw new VecraftException(ErrorCode.SNAPSHOT_EXPIRED, problem.get(), "moment");
    }
  }
}
