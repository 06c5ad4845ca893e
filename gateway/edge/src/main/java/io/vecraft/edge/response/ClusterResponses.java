package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.INTEGER;
import static io.vecraft.edge.response.Formats.STAMP;
import static io.vecraft.edge.response.Formats.STAMP_OR_NONE;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.TIME;
import static io.vecraft.edge.response.Formats.TIME_OF_STAMP;
import static io.vecraft.edge.response.Formats.choice;
import static io.vecraft.edge.response.Formats.list;
import static io.vecraft.edge.response.Formats.object;

import io.vecraft.common.Release;
import io.vecraft.edge.admin.Cluster;
import io.vecraft.edge.admin.Nodes;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.clock.Stamp;
import io.vecraft.proto.journal.DatabaseOrigin;
import io.vecraft.proto.journal.DiskStatus;
import io.vecraft.storage.read.ResourceUse;
import java.util.Comparator;
import java.util.List;

/** The responses about the cluster and its nodes. */
public final class ClusterResponses {
  /** The cluster, with the catalog that places its partitions. */
  public record State(Cluster.Description cluster, Catalog catalog) {}

  /** Whether a node is to leave. */
  public record Drain(String node, boolean leaving) {}

  private static final ResponseTable<Cluster.Replica> REPLICA =
      new ResponseTable<Cluster.Replica>("NodeReplica")
          .field("collection_id", COUNT, Cluster.Replica::collectionId)
          .field("collection", TEXT, Cluster.Replica::collection)
          .field("shard", COUNT, Cluster.Replica::shard)
          .field("frontier", STAMP_OR_NONE, Cluster.Replica::frontier)
          .field("known_stamp", STAMP_OR_NONE, Cluster.Replica::knownStamp)
          .field("lag_ms", COUNT, Cluster.Replica::lagMs)
          .field("records", COUNT, Cluster.Replica::records);

  private static final ResponseTable<ResourceUse> RESOURCE =
      new ResponseTable<ResourceUse>("ResourceUse")
          .about(
              "What the process of a storage node uses of something that ends a process when it is"
                  + " used up")
          .field(
              "resource",
              choice("memory", "heap", "memory_maps", "disk")
                  .about("memory, heap and disk in bytes"),
              use -> use.resource().label())
          .field("used", COUNT, ResourceUse::used)
          .field(
              "limit",
              COUNT.about("From here on the node takes nothing that needs more"),
              ResourceUse::limit)
          .field("capacity", COUNT, ResourceUse::capacity);

  private static final ResponseTable<Cluster.Node> NODE =
      new ResponseTable<Cluster.Node>("Node")
          .field("name", TEXT, Cluster.Node::name)
          .field("version", TEXT, Cluster.Node::version)
          .field("roles", TEXTS, Cluster.Node::roles)
          .field("catalog_stamp", STAMP_OR_NONE, Cluster.Node::catalogStamp)
          .field("replicas", list(REPLICA), Cluster.Node::replicas)
          .field("resources", list(RESOURCE), Cluster.Node::resources)
          .optional(
              "percent_full",
              COUNT.about(
                  "The fuller of memory and disk, with the replicas in their smallest layouts. Absent"
                      + " until the node has measured it."),
              node -> node.percentFull().stream().<Number>mapToObj(n -> n).findFirst());

  private static final ResponseTable<Nodes.Leaving> LEAVING =
      new ResponseTable<Nodes.Leaving>()
          .field("node", TEXT, Nodes.Leaving::node)
          .field("forced", BOOL, Nodes.Leaving::forced)
          .field("since", STAMP, Nodes.Leaving::since)
          .field("replicas_left", COUNT, Nodes.Leaving::replicasLeft);

  private static final Format<List<Cluster.Member>> MEMBERS =
      list(
          new ResponseTable<Cluster.Member>("ClockMember")
              .field("member", TEXT, Cluster.Member::name)
              .field("value", STAMP_OR_NONE, Cluster.Member::value)
              .field("machine_ms", COUNT, Cluster.Member::machineMs)
              .field(
                  "offset_ms",
                  INTEGER.about("From the lower median of the machine times"),
                  Cluster.Member::offsetMs));

  private static final ResponseTable<Cluster.ClockGroup> CLOCK =
      new ResponseTable<Cluster.ClockGroup>()
          .field("latest", STAMP_OR_NONE, Cluster.ClockGroup::latest)
          .field("time", TIME_OF_STAMP, Cluster.ClockGroup::latest)
          .field("epoch", COUNT, Cluster.ClockGroup::epoch)
          .field("members", MEMBERS, Cluster.ClockGroup::members);

  private static final ResponseTable<DiskStatus> JOURNAL_NODE =
      new ResponseTable<DiskStatus>("JournalNode")
          .about(
              "The disk of a journal node, and its archive; nodes that do not answer are missing")
          .field("name", TEXT, DiskStatus::getNode)
          .field("disk_used_bytes", COUNT.about("What the journal takes"), DiskStatus::getUsed)
          .inMessage("disk_used")
          .field(
              "disk_limit_bytes",
              COUNT.about("What the journal can take; above, writes are refused"),
              DiskStatus::getLimit)
          .inMessage("disk_limit")
          .field("disk_free_bytes", COUNT.about("Free on the file system"), DiskStatus::getFree)
          .inMessage("disk_free")
          .ifAny(
              "disk_problem",
              TEXT.about("Why writes are refused; missing while they are not"),
              DiskStatus::getProblem)
          .messageField("archives", DiskStatus::hasArchive)
          .field(
              "archive_lag_ms",
              COUNT.about(
                  "Age of the oldest write that may be missing in the archive; missing where there is"
                      + " none"),
              disk -> disk.getArchive().getLagMs())
          .when(DiskStatus::hasArchive)
          .ifAny(
              "archive_problem",
              TEXT.about("Why the last upload to the archive failed; missing if it did not"),
              disk -> disk.getArchive().getProblem());

  private static final ResponseTable<DatabaseOrigin> ORIGIN =
      new ResponseTable<DatabaseOrigin>("DatabaseOrigin")
          .about("Where the data of a cluster of processes come from")
          .ifAny(
              "restored_from",
              TEXT.about("The id of a database; missing: it began empty"),
              DatabaseOrigin::getRestoredFrom)
          .ifAny(
              "restored_to",
              TIME.about("The moment that was restored"),
              origin -> Stamp.millis(origin.getRestoredStamp()))
          .ifAny(
              "unchecked",
              BOOL.about("The archive has not been searched for earlier databases yet"),
              DatabaseOrigin::getUnchecked)
          .field(
              "earlier_databases",
              list(
                  new ResponseTable<DatabaseOrigin.Earlier>()
                      .about(
                          "A database of another descent in the same archive, which ended before this one began")
                      .field("id", TEXT, DatabaseOrigin.Earlier::getId)
                      .field("machine", TEXT, DatabaseOrigin.Earlier::getMachine)
                      .field("ended", TIME, DatabaseOrigin.Earlier::getEndedMs)),
              DatabaseOrigin::getEarlierList)
          .ifAny(
              "retries_from",
              TIME.about(
                  "The journal had no room for the whole deduplication window, so retries of earlier requests are applied again"),
              origin -> Stamp.millis(origin.getRetriesFromStamp()))
          .ifAny(
              "needs_source",
              BOOL.about(
                  "The archive is still copying objects of the restored database, whose folder must be kept"),
              DatabaseOrigin::getNeedsSource)
          .ifAny(
              "source_problem",
              TEXT.about("Why the last attempt to copy them has failed"),
              DatabaseOrigin::getSourceProblem);

  public static final ResponseTable<State> CLUSTER =
      new ResponseTable<State>("Cluster")
          .field("cluster_id", TEXT.with("format", "uuid"), s -> s.cluster.journal().getClusterId())
          .field("incarnation", COUNT, s -> s.cluster.journal().getIncarnation())
          .field("version", TEXT, s -> s.cluster.version())
          .field("commit", TEXT, _ -> Release.COMMIT)
          .field("roles", TEXTS, _ -> Cluster.ROLES)
          .field("nodes", list(NODE), s -> s.cluster.nodes())
          .field("leaving", list(LEAVING), s -> s.cluster.leaving())
          .field("clock", object(CLOCK), s -> s.cluster.clock())
          .messageField("clock", s -> s.cluster.clock().latest())
          .messageField("clock_epoch", s -> s.cluster.clock().epoch())
          .messageField("clock_members", s -> MEMBERS.plain().apply(s.cluster.clock().members()))
          .field(
              "partitions",
              list(JournalResponses.PARTITION),
              s -> new JournalResponses.Partitions(s.cluster.journal(), s.catalog).listed())
          .optional(
              "origin",
              object(ORIGIN),
              s ->
                  s.cluster.journal().getDisksList().stream()
                      .filter(DiskStatus::hasOrigin)
                      .map(DiskStatus::getOrigin)
                      .min(
                          Comparator.comparing(DatabaseOrigin::getNeedsSource)
                              .thenComparing(origin -> origin.getSourceProblem().isEmpty())
                              .thenComparing(DatabaseOrigin::getUnchecked)))
          .field("journal_nodes", list(JOURNAL_NODE), s -> s.cluster.journal().getDisksList());

  public static final ResponseTable<Written<Drain>> DRAIN =
      Written.table(
          "NodeAnswer",
          new ResponseTable<Drain>()
              .field("node", TEXT, Drain::node)
              .field(
                  "outcome", choice("leaving", "staying"), d -> d.leaving ? "leaving" : "staying"));

  private ClusterResponses() {}
}
