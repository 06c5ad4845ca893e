package io.vecraft.program.recovery;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.Archive;
import io.vecraft.journal.archive.ClusterArchive;
import io.vecraft.journal.archive.RecoverablePoint;
import io.vecraft.journal.archive.Succession;
import io.vecraft.journal.archive.format.Claim.Writer;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.proto.journal.RestorePoint;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a new cluster the {@linkplain Succession successor} of the database that it restores. Each
 * of its first journal nodes does that before it has any records, and again after an interruption.
 *
 * @param place the archive of both
 * @param id of the new cluster
 */
public record Takeover(Archive place, String id, RestorePoint restored, Writer writer) {
  private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

  /**
   * Leaves the record, and gives a predecessor that still runs the time to object.
   *
   * @param interval between two uploads
   * @throws VecraftException {@code conflict} if another database may take changes
   */
  public void run(Duration interval) {
    if (hasArchived(id)) {
      // The other journal nodes have decided.
      return;
    }
    try {
      record();
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.REFUSED) {
        throw e;
      }
      LOG.warn(
          "this cluster is only a copy of database {}, because it cannot write to the archive: {}",
          restored.getClusterId(),
          e.getMessage());
      return;
    }
    LOG.info(
        "this cluster supersedes database {}, unless that objects within {} s",
        restored.getClusterId(),
        2 * interval.toSeconds());
    Uninterruptibles.sleepUninterruptibly(interval.multipliedBy(2));
    record();
  }

  private void record() {
    ClusterArchive source = place.cluster(restored.getClusterId(), restored.getIncarnation());
    List<String> against = Succession.of(place.newest(id)).rivals();
    if (!against.isEmpty()) {
      throw refusal("database %s has superseded this cluster".formatted(against.getLast()));
    }
    Succession succession = Succession.of(source);
    if (succession.contest().isPresent()
        || (!succession.rivals().contains(id)
            && RecoverablePoint.find(source).mark().stamp() > restored.getNewestStamp())) {
      throw refusal("database %s is still running, or has run since".formatted(source.clusterId()));
    }
    List<String> rivals = succession.rivals().stream().filter(other -> !other.equals(id)).toList();
    for (String rival : rivals) {
      if (hasArchived(rival) || Succession.of(place.newest(rival)).contest().isPresent()) {
        throw refusal("database %s already continues %s".formatted(rival, source.clusterId()));
      }
    }
    succession.record(id, /* forced= */ false, writer, restored.getStamp());
    for (String rival : rivals) {
      Succession.of(place.newest(rival)).record(id, /* forced= */ false, writer, 0);
    }
  }

  private boolean hasArchived(String database) {
    return place.newest(database).newestMark().isPresent();
  }

  private VecraftException refusal(String reason) {
    return new VecraftException(
        ErrorCode.CONFLICT,
        "%s, so this cluster (%s) does not start. Delete it with its volumes. To replace the other database, stop that one, and then create this cluster again"
            .formatted(reason, id));
  }
}
