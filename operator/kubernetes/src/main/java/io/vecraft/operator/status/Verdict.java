package io.vecraft.operator.status;

import io.vecraft.crd.common.ConditionState;
import io.vecraft.crd.common.ConditionStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The conditions by which kstatus, and so Helm and Flux, judge a resource. {@code Stalled} means
 * that a person must act, and {@code Reconciling} that a ready resource is not yet as specified.
 */
public final class Verdict {
  public static final String STALLED = "Stalled";
  static final String RECONCILING = "Reconciling";

  /** Reasons of a false condition that waiting does not end. */
  static final Set<String> LASTING =
      Set.of(
          "Conflict",
          "DrainRefused",
          "EarlierDatabase",
          "Forked",
          "Invalid",
          "Missing",
          "NoEffect",
          "NotRestorable",
          "SecretInvalid",
          "SecretMissing",
          "Superseded",
          "TooMany",
          "Unarchived",
          "Unsupported",
          "WritesRefused");

  /**
   * These may come from the order in which resources were applied, so they count at the second
   * pass.
   */
  private static final Set<String> LASTING_IF_REPEATED = Set.of("Failed", "Owned", "Refused");

  private static final Set<String> PARTS = Set.of("Applied", "ArchiveReady", "Placed");

  private Verdict() {}

  static Optional<ConditionState> stalling(List<ConditionState> before, List<ConditionState> now) {
    return now.stream()
        .filter(c -> c.status() == ConditionStatus.FALSE)
        .filter(c ->
            LASTING.contains(c.reason())
                || (LASTING_IF_REPEATED.contains(c.reason())
                    && before.stream()
                        .anyMatch(earlier ->
                            earlier.type().equals(c.type())
                                && earlier.reason().equals(c.reason()))))
        .findFirst();
  }

  static Optional<ConditionState> pending(List<ConditionState> now) {
    return now.stream().filter(c -> PARTS.contains(c.type()) && !c.holds()).findFirst();
  }

  /** Whether the next pass may find the resource stalled, and should come soon. */
  static boolean isOpen(List<ConditionState> now) {
    return now.stream().noneMatch(c -> c.type().equals(STALLED)) && stalling(now, now).isPresent();
  }
}
