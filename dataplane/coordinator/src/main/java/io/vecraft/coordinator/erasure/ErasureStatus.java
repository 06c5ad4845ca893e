package io.vecraft.coordinator.erasure;

import io.vecraft.journal.catalog.ErasurePlace;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.ErasureFinding;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An erasure, and what holds its contents.
 *
 * @param erase without its ids
 * @param finishedStamp 0 while it is pending
 * @param findings of an inspection; a place without one is clean
 */
public record ErasureStatus(
    Erase erase, long stamp, String principal, long finishedStamp, List<ErasureFinding> findings) {

  private static final String BLOCKED = "blocked";

  /** One of {@link ErasurePlace#NAMES}, with its findings. */
  public record Place(String name, List<ErasureFinding> findings) {

    public String state() {
      if (findings.isEmpty()) {
        return "clean";
      }
      return findings.stream().anyMatch(ErasureFinding::getBlocked) ? BLOCKED : "waiting";
    }

    /** It is not clean before this time; 0 if that is unknown. */
    public long untilMs() {
      return findings.stream().mapToLong(ErasureFinding::getUntilMs).max().orElse(0);
    }

    public String detail() {
      return findings.stream().map(ErasureFinding::getDetail).collect(Collectors.joining("; "));
    }
  }

  /** A finished erasure is {@code blocked} if a later inspection has found something. */
  public String state() {
    if (finishedStamp != 0) {
      return findings.isEmpty() ? "done" : BLOCKED;
    }
    return findings.stream().anyMatch(ErasureFinding::getBlocked) ? BLOCKED : "running";
  }

  public List<Place> places() {
    return ErasurePlace.NAMES.stream()
        .map(name ->
            new Place(name, findings.stream().filter(one -> one.getPlace().equals(name)).toList()))
        .toList();
  }

  ErasureStatus with(List<ErasureFinding> found) {
    return new ErasureStatus(erase, stamp, principal, finishedStamp, found);
  }
}
