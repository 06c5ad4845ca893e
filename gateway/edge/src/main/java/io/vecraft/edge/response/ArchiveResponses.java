package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COLLECTION;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TIME;
import static io.vecraft.edge.response.Formats.list;
import static io.vecraft.edge.response.Formats.listing;
import static io.vecraft.edge.response.Formats.object;

import io.vecraft.edge.admin.Archives;
import io.vecraft.proto.journal.ArchivedSnapshot;
import io.vecraft.proto.journal.RekeyResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The responses about the archive and its snapshots. */
public final class ArchiveResponses {
  private static final Format<String> NAME = TEXT.as("SnapshotName");

  public static final ResponseTable<ArchivedSnapshot> SNAPSHOT =
      new ResponseTable<ArchivedSnapshot>("Snapshot")
          .about("A moment with a name")
          .field("name", NAME, ArchivedSnapshot::getName)
          .moment("hlc", ArchivedSnapshot::getStamp)
          .ifAny(
              "expires",
              TIME.about("When it is deleted; missing: it is kept until it is deleted"),
              ArchivedSnapshot::getExpiresMs)
          .ifAny(
              "problem",
              TEXT.about("Why it cannot be restored; missing: it can"),
              ArchivedSnapshot::getProblem)
          .ifAny(
              "database",
              TEXT.about(
                  "The earlier database that has made it, which a restore must name; missing: this one has"),
              ArchivedSnapshot::getDatabase);

  public static final ResponseTable<List<ArchivedSnapshot>> SNAPSHOTS =
      listing("SnapshotList", "snapshots", SNAPSHOT);

  public static final ResponseTable<String> SNAPSHOT_DELETED =
      new ResponseTable<String>("SnapshotDeleted")
          .field("name", NAME, name -> name)
          .constant("outcome", "deleted");

  private static final Format<Long> MOMENT =
      object(new ResponseTable<Long>("ArchivedMoment").moment("hlc", stamp -> stamp));

  private static final ResponseTable<Map.Entry<Integer, Long>> LAG =
      new ResponseTable<Map.Entry<Integer, Long>>()
          .field("id", COUNT, Map.Entry::getKey)
          .field(
              "lag_ms",
              COUNT.about("Age of the oldest write that may be missing in the archive"),
              Map.Entry::getValue);

  private static final ResponseTable<Archives.Checkpoint> CHECKPOINT =
      new ResponseTable<Archives.Checkpoint>("ArchivedCheckpoint")
          .about(
              "The files of a shard at a moment, with which a restore need not build its indexes")
          .field("collection", COLLECTION, Archives.Checkpoint::collection)
          .field("shard", COUNT, c -> c.summary().getShard())
          .moment("hlc", c -> c.summary().getStamp())
          .field(
              "indexed_vectors",
              COUNT.about("Vectors in its graphs"),
              c -> c.summary().getIndexedVectors())
          .field(
              "bytes",
              COUNT.about("Size of its files; checkpoints of a shard share equal parts"),
              c -> c.summary().getBytes());

  public static final ResponseTable<Archives.Description> ARCHIVE =
      new ResponseTable<Archives.Description>("Archive")
          .field(
              "configured",
              BOOL.about("Whether the journal is archived"),
              a -> a.moments().getConfigured())
          .ifAny(
              "place",
              TEXT.about("Directory or bucket of the archive; missing where there is none"),
              a -> a.moments().getPlace())
          .ifAny(
              "oldest",
              MOMENT.about("Every moment from here on can be restored; missing: none"),
              a -> a.moments().getOldestStamp())
          .ifAny(
              "newest",
              MOMENT.about("The newest moment that can be restored"),
              a -> a.moments().getNewestStamp())
          .field("partitions", list(LAG), a -> List.copyOf(a.lagMs().entrySet()))
          .optional(
              "problem",
              TEXT.about(
                  "Why the last upload failed, or why no moment can be restored; missing: neither"),
              Archives.Description::problem)
          .ifAny(
              "cleaned",
              TIME.about(
                  "When the archive was last cleaned; missing: not since the server has started"),
              a -> a.moments().getCleanedMs())
          .ifAny(
              "cleaning_problem",
              TEXT.about("Why the last cleaning failed; missing if it did not"),
              a -> a.moments().getCleaningProblem())
          .optional(
              "checkpoints",
              list(CHECKPOINT).about("By shard, the newest first; missing: none"),
              a -> Optional.of(a.checkpoints()).filter(all -> !all.isEmpty()))
          .messageField("oldest_hlc", a -> a.moments().getOldestStamp())
          .messageField("newest_hlc", a -> a.moments().getNewestStamp())
          .messageField("partition_lag_ms", Archives.Description::lagMs);

  public static final ResponseTable<RekeyResponse> REKEY =
      new ResponseTable<RekeyResponse>("ArchiveRekey")
          .field("key", TEXT.about("Id of the first key"), RekeyResponse::getKey)
          .field(
              "done",
              BOOL.about("Whether all objects have it; if not, the work continues: call again"),
              RekeyResponse::getDone)
          .field(
              "objects",
              COUNT.about("Objects that are known to have it"),
              RekeyResponse::getObjects)
          .field(
              "other_databases",
              list(TEXT)
                  .about(
                      "Ids of other databases in the same place; their objects stay as they are"),
              RekeyResponse::getOtherDatabasesList);

  private ArchiveResponses() {}
}
