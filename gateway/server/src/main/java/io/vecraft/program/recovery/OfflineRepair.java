package io.vecraft.program.recovery;

import com.google.common.base.Suppliers;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.archive.OriginalRecords;
import io.vecraft.journal.archive.store.StoreException;
import io.vecraft.journal.log.server.ClusterIdentity;
import io.vecraft.journal.log.server.JournalConfig;
import io.vecraft.journal.log.server.JournalRepair;
import io.vecraft.program.assembly.ArchiveSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/** Repairs the journal of a stopped single-node server from its archive. */
public final class OfflineRepair {
  private OfflineRepair() {}

  /**
   * Checks the journal in a data directory and repairs it.
   *
   * @return the partitions that were repaired
   * @throws VecraftException with the way to a restore, if it cannot be repaired
   */
  public static List<Integer> run(Path data, ArchiveSettings archive) {
    return run(JournalConfig.defaults(data.resolve("journal")), archive);
  }

  public static List<Integer> run(JournalConfig config, ArchiveSettings archive) {
    try {
      ClusterIdentity identity =
          ClusterIdentity.read(config.directory())
              .orElseThrow(() ->
                  new VecraftException(
                      ErrorCode.NOT_FOUND, config.directory() + " has no journal"));
      Supplier<OriginalRecords> records =
          Suppliers.memoize(() ->
              new OriginalRecords(
                  archive.open().cluster(identity.clusterId().toString(), identity.incarnation())));
      return JournalRepair.run(
          config, identity, (partition, offset) -> records.get().find(partition, offset));
    } catch (StoreException e) {
      throw new VecraftException(
          ErrorCode.UNAVAILABLE, "the archive cannot be read for a repair: " + e.getMessage());
    } catch (VecraftException e) {
      if (e.code() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      throw new VecraftException(
          e.code(),
          "no repair is possible: %s. To get what is archived: vecraft snapshot restore --from '%s' --data NEW_DIRECTORY"
              .formatted(e.reason(), archive.place()));
    }
  }
}
