package io.vecraft.program.role;

import com.google.common.base.Suppliers;
import io.vecraft.common.BackgroundLoop;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.journal.archive.Descent;
import io.vecraft.journal.archive.Inheritance;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.program.assembly.ArchiveSettings;
import io.vecraft.proto.journal.ClusterRecord;
import io.vecraft.proto.journal.DatabaseOrigin;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the data of a cluster come from, and whether its archive has an earlier database that it
 * may have been meant to continue. It looks until there is none: a neighbour may only have paused.
 */
final class OriginWatch implements Supplier<DatabaseOrigin>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OriginWatch.class);
  private static final Duration SOON = Duration.ofSeconds(5);
  private static final Duration LATER = Duration.ofMinutes(1);

  private final BackgroundLoop loop;
  private volatile DatabaseOrigin origin;
  private volatile Optional<Inheritance> inheritance = Optional.empty();

  OriginWatch(ClusterRecord cluster, Optional<ArchiveSettings> archive) {
    origin =
        DatabaseOrigin.newBuilder()
            .setRestoredFrom(
                cluster.getAncestorsCount() == 0 ? "" : cluster.getAncestorsList().getLast())
            .setRestoredStamp(cluster.getRestored().getStamp())
            .setRetriesFromStamp(cluster.getRestored().getRetriesFrom())
            .setUnchecked(archive.isPresent())
            .build();
    Supplier<ClusterArchive> own = Suppliers.memoize(() -> archive.orElseThrow().of(cluster));
    loop = new BackgroundLoop("origin", () -> get().getUnchecked() ? SOON : LATER, () -> look(own));
    archive.ifPresent(_ -> loop.start());
  }

  private void look(Supplier<ClusterArchive> archive) {
    try {
      Descent own = Descent.of(archive.get());
      if (own.beganMs() == 0) {
        return;
      }
      DatabaseOrigin.Builder found = origin.toBuilder().clearUnchecked().clearEarlier();
      own.earlierStrangers()
          .forEach(other ->
              found
                  .addEarlierBuilder()
                  .setId(other.id())
                  .setMachine(other.machine())
                  .setEndedMs(other.lastMs()));
      origin = found.build();
      if (found.getEarlierCount() == 0) {
        loop.stop();
      }
    } catch (StoreException | VecraftException e) {
      // The archiver reports a store that fails.
      LOG.debug("the archive cannot be searched for earlier databases", e);
    }
  }

  /** Adds the state of the objects that the archive copies from its source. */
  void follow(Inheritance value) {
    inheritance = Optional.of(value);
  }

  @Override
  public DatabaseOrigin get() {
    return inheritance
        .map(copy ->
            origin.toBuilder()
                .setNeedsSource(copy.needsSource())
                .setSourceProblem(copy.problem().orElse(""))
                .build())
        .orElse(origin);
  }

  @Override
  public void close() {
    loop.stop();
  }
}
