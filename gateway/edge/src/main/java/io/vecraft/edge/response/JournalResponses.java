package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.JSON;
import static io.vecraft.edge.response.Formats.PARTITION_ID;
import static io.vecraft.edge.response.Formats.POSITIVE;
import static io.vecraft.edge.response.Formats.STAMP_OR_NONE;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.choice;
import static io.vecraft.edge.response.Formats.list;
import static io.vecraft.edge.response.Formats.object;

import io.vecraft.common.error.Warning;
import io.vecraft.edge.lineage.Journals;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.NodePool;
import io.vecraft.journal.catalog.PartitionHomes;
import io.vecraft.proto.journal.OwnPartition;
import io.vecraft.proto.journal.PartitionStatus;
import io.vecraft.proto.journal.PullResponse;
import io.vecraft.proto.journal.Record;
import io.vecraft.proto.journal.StatusResponse;
import java.util.List;
import java.util.Locale;

/** The responses about the partitions of the journal and their records. */
public final class JournalResponses {
  /** The partitions as their leaders report them, with the catalog that places them. */
  public record Partitions(StatusResponse status, Catalog catalog) {
    List<Reported> listed() {
      return Journals.listed(status).stream().map(one -> new Reported(one, catalog)).toList();
    }
  }

  /** A partition, with the catalog that places it. */
  public record Place(int partition, Catalog catalog) {
    private OwnPartition own() {
      return PartitionHomes.of(catalog.cluster(), partition)
          .orElse(OwnPartition.getDefaultInstance());
    }
  }

  /** Records of a partition; {@code names} knows their collections. */
  public record Page(int partition, PullResponse pulled, Journals names, List<Warning> warnings) {}

  record Reported(PartitionStatus status, Catalog catalog) {}

  private record Logged(Record record, Journals names) {}

  private static final ResponseTable<OwnPartition> PLACE =
      new ResponseTable<OwnPartition>()
          .field("pool", TEXT.as("Pool"), own -> NodePool.orShared(own.getWanted().getPool()))
          .field(
              "replicas_wanted",
              COUNT.with("maximum", 9).about("0: as many as the journal has nodes"),
              own -> own.getWanted().getReplicas())
          .field(
              "moving",
              BOOL.about(
                  "It is not where it is wanted yet, or was elsewhere and is being deleted there"),
              own -> !PartitionHomes.isThere(own));

  private static final ResponseTable<PartitionStatus> LOG =
      new ResponseTable<PartitionStatus>()
          .field("first_offset", COUNT, PartitionStatus::getFirstOffset)
          .field("last_offset", COUNT, PartitionStatus::getLastOffset)
          .field("last_stamp", STAMP_OR_NONE, PartitionStatus::getLastStamp)
          .field("closed_stamp", STAMP_OR_NONE, PartitionStatus::getClosedStamp)
          .field("bytes", COUNT, PartitionStatus::getBytes)
          .field("segments", COUNT, PartitionStatus::getSegments)
          .field("feature_level", COUNT, PartitionStatus::getFeatureLevel)
          .field("damage", TEXTS, PartitionStatus::getDamageList)
          .field(
              "needed_offset",
              POSITIVE.about("Records from here on are not removed yet"),
              PartitionStatus::getNeededOffset)
          .when(status -> !status.getNeededBy().isEmpty())
          .ifAny("needed_by", TEXT.about("What needs them"), PartitionStatus::getNeededBy);

  static final ResponseTable<Reported> PARTITION =
      new ResponseTable<Reported>("Partition")
          .field("id", PARTITION_ID, p -> p.status.getPartition())
          .field(
              "role",
              choice("data", "transaction", "system"),
              p -> p.status.getRole().name().toLowerCase(Locale.ROOT))
          .field("leader", TEXT, p -> p.status.getLeader())
          .field("replicas", TEXTS, p -> p.status.getReplicasList())
          .include(PLACE, p -> new Place(p.status.getPartition(), p.catalog).own())
          .include(LOG, Reported::status);

  private static final ResponseTable<Catalog> SIZE =
      new ResponseTable<Catalog>()
          .field(
              "data_partitions",
              POSITIVE.about("That get shards of new collections"),
              catalog -> catalog.partitions().dataPartitions())
          .field("data_partitions_wanted", POSITIVE, c -> c.partitionsWanted().dataPartitions());

  public static final ResponseTable<Partitions> PARTITIONS =
      new ResponseTable<Partitions>("PartitionList")
          .field("partitions", list(PARTITION), Partitions::listed)
          .include(SIZE, Partitions::catalog)
          .optional(
              "audit",
              object(PARTITION)
                  .describedAs(JSON.schema())
                  .about(
                      "The partition of the audit log, once it has begun; described like the others,"
                          + " with the role audit"),
              all -> Journals.audit(all.status).map(log -> new Reported(log, all.catalog)));

  public static final ResponseTable<Written<Catalog>> GROWN = Written.table("JournalAnswer", SIZE);

  public static final ResponseTable<Written<Place>> PLACED =
      Written.table(
          "PartitionAnswer",
          new ResponseTable<Place>()
              .field("id", PARTITION_ID, Place::partition)
              .include(PLACE, Place::own));

  private static final ResponseTable<Logged> RECORD =
      new ResponseTable<Logged>("JournalRecord")
          .field("offset", POSITIVE, l -> l.record.getOffset())
          .moment("hlc", l -> l.record.getStamp())
          .field("closed", STAMP_OR_NONE, l -> l.record.getClosed())
          .field("request_id", TEXT, l -> l.record.getRequestId())
          .field("principal", TEXT, l -> l.record.getPrincipal())
          .field("trace_id", TEXT, l -> l.record.getTraceId())
          .field(
              "operations", list(OperationTable.TABLE), l -> OperationTable.of(l.record, l.names));

  public static final ResponseTable<Page> RECORDS =
      new ResponseTable<Page>("PartitionRecords")
          .field("partition", PARTITION_ID, Page::partition)
          .field(
              "records",
              list(RECORD),
              p -> p.pulled.getRecordsList().stream().map(r -> new Logged(r, p.names)).toList())
          .field("next_offset", POSITIVE, p -> p.pulled.getNextOffset())
          .field("first_offset", COUNT, p -> p.pulled.getFirstOffset())
          .field("last_offset", COUNT, p -> p.pulled.getLastOffset())
          .field("closed_stamp", STAMP_OR_NONE, p -> p.pulled.getClosedStamp())
          .ifAny("warnings", Found.WARNINGS, Page::warnings);

  private JournalResponses() {}
}
