package io.vecraft.operator.cluster.journal;

import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.ConditionStatus;
import io.vecraft.crd.partition.JournalPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Partitions without a leader, which accept no writes. A short time without one is part of every
 * restart of a journal node.
 *
 * @param electing whether a partition has no leader
 * @param problem which partitions have had none for longer than an election takes
 */
public record PartitionLeaders(boolean electing, Optional<String> problem) {
  private static final Duration ELECTION = Duration.ofSeconds(15);

  /** Reads the conditions of the partitions' resources. */
  public static PartitionLeaders of(Collection<JournalPartition> partitions, Instant now) {
    List<JournalPartition> without =
        partitions.stream()
            .filter(p -> since(p).isPresent())
            .sorted(Comparator.comparingInt(p -> p.getSpec().partition()))
            .toList();
    List<String> stuck =
        without.stream()
            .filter(p -> since(p).filter(s -> !s.plus(ELECTION).isAfter(now)).isPresent())
            .map(p -> Integer.toString(p.getSpec().partition()))
            .toList();
    return new PartitionLeaders(
        !without.isEmpty(),
        stuck.isEmpty()
            ? Optional.empty()
            : Optional.of(
                stuck.stream()
                    .collect(
                        Collectors.joining(
                            ", ", "writes fail: no leader for journal partition ", ""))));
  }

  /** Since when a partition has no leader. */
  private static Optional<Instant> since(JournalPartition partition) {
    return Optional.ofNullable(partition.getStatus())
        .flatMap(status -> status.condition("Ready"))
        .filter(c -> c.status() == ConditionStatus.FALSE && c.reason().equals("NoLeader"))
        .map(ConditionState::lastTransitionTime)
        .map(Instant::parse);
  }
}
