package io.vecraft.program.assembly;

import com.google.common.base.Splitter;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.Succession;
import io.vecraft.journal.archive.format.Claim;
import io.vecraft.journal.log.server.SuccessionNote;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a database from taking changes after another one has {@linkplain Succession superseded} it.
 *
 * <p>In an archive, a lost site looks like one that cannot reach it. So a database stops by itself
 * only if it finds the record at its start, and has not served without its archive before. One that
 * kept serving objects to the record, and only a person stops it.
 *
 * <p>Safe for concurrent use, if one thread at a time calls {@link #judge}.
 */
final class Fence {
  private static final Logger LOG = LoggerFactory.getLogger(Fence.class);
  private static final long START_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long UNARCHIVED_NANOS = Duration.ofMinutes(1).toNanos();
  private static final String SERVED = "served";

  private sealed interface State {}

  /** It has not seen its claims yet, and has taken no change. */
  private record Starting(long since) implements State {}

  private record Serving() implements State {}

  /** The record with that name has stopped it. */
  private record Fenced(String record, String successor) implements State {}

  private final SuccessionNote file;
  private final boolean holds;
  private final LongSupplier nanos;
  private volatile State state;

  // Guarded by this.
  private String note;
  private OptionalLong unreachedSince = OptionalLong.empty();

  /**
   * @param holds whether changes wait at the start; otherwise the first one ends the start
   */
  Fence(SuccessionNote file, boolean holds, LongSupplier nanos) {
    this.file = file;
    this.holds = holds;
    this.nanos = nanos;
    note = read(file);
    List<String> words = Splitter.on(' ').splitToList(note);
    state =
        words.size() == 2
            ? new Fenced(words.getFirst(), words.getLast())
            : note.equals(SERVED) ? new Serving() : new Starting(nanos.getAsLong());
  }

  private static String read(SuccessionNote file) {
    try {
      return file.read();
    } catch (IOException | VecraftException e) {
      LOG.warn("only the archive now shows whether this database is superseded: {}", e.toString());
      return "";
    }
  }

  /** Why a change of a client cannot be taken now. */
  Optional<VecraftException> refusal() {
    return state instanceof Serving ? Optional.empty() : refusalUnlessServing();
  }

  private synchronized Optional<VecraftException> refusalUnlessServing() {
    if (state instanceof Fenced fenced) {
      return Optional.of(
          new VecraftException(
              ErrorCode.PERMISSION_DENIED,
              "this database takes no changes, because database %s has superseded it"
                  .formatted(fenced.successor())));
    }
    if (isHolding()) {
      return Optional.of(
          new VecraftException(
              ErrorCode.UNAVAILABLE,
              "the journal has just started, and asks its archive whether another database has superseded it"));
    }
    state = new Serving();
    return Optional.empty();
  }

  boolean isHolding() {
    return holds && isStarting();
  }

  private boolean isStarting() {
    return state instanceof Starting(long since) && nanos.getAsLong() - since < START_NANOS;
  }

  /** The id of the database for which this one has stopped. */
  Optional<String> successor() {
    return state instanceof Fenced fenced ? Optional.of(fenced.successor()) : Optional.empty();
  }

  /**
   * Follows a listing of the claims.
   *
   * @param object records in the archive that the database continues
   */
  void judge(Succession succession, Runnable object) {
    Optional<Claim> standing = succession.standing();
    synchronized (this) {
      Optional<Claim.Successor> next = standing.flatMap(Claim::successor);
      if (next.filter(one -> one.forced() || state instanceof Fenced || isStarting()).isPresent()) {
        state = new Fenced(standing.orElseThrow().name(), next.get().id());
        remember(standing.get().name() + " " + next.get().id());
        return;
      }
      // An archive that has vanished or was replaced is no reason to continue.
      if (state instanceof Fenced fenced && !succession.knows(fenced.record())) {
        return;
      }
      state = new Serving();
    }
    object.run();
    synchronized (this) {
      unreachedSince = OptionalLong.empty();
      remember("");
    }
  }

  /**
   * Follows a listing that has failed.
   *
   * @param hasLeader whether the journal can take changes at all
   */
  synchronized void unreached(boolean hasLeader) {
    if (!hasLeader || state instanceof Fenced || isStarting()) {
      return;
    }
    long now = nanos.getAsLong();
    unreachedSince = OptionalLong.of(unreachedSince.orElse(now));
    if (now - unreachedSince.getAsLong() >= UNARCHIVED_NANOS) {
      remember(SERVED);
    }
  }

  private void remember(String next) {
    try {
      if (!next.equals(note)) {
        file.write(next);
        note = next;
      }
    } catch (IOException e) {
      // A full disk is no reason to stop archiving, and the next listing tries again.
      LOG.warn("the state of the succession is not recorded: {}", e.toString());
    }
  }
}
