package io.vecraft.journal.log.model;

import io.vecraft.journal.log.Proposal;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One entry of the modelled consensus log. */
sealed interface Entry {

  /** The term of the leader that made it. */
  long term();

  /** A batch of appends. */
  record Batch(long term, Proposal proposal) implements Entry {}

  /** A barrier, closing up to a stamp. */
  record Close(long term, long stamp) implements Entry {}

  /** What a new leader begins its term with, so that it may commit what is before it. */
  record Begin(long term) implements Entry {}

  /** The members from here on. While they change, a majority of each list is needed. */
  record Members(long term, List<ModelReplica> former, List<ModelReplica> next) implements Entry {
    boolean isMajority(Predicate<ModelReplica> agrees) {
      return Stream.of(former, next)
          .allMatch(all -> all.stream().filter(agrees).count() > all.size() / 2);
    }

    boolean isJoint() {
      return !former.equals(next);
    }
  }
}
