package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COLLECTION;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.INTEGER;
import static io.vecraft.edge.response.Formats.PARTITION_ID;
import static io.vecraft.edge.response.Formats.POSITIVE;
import static io.vecraft.edge.response.Formats.STALENESS;
import static io.vecraft.edge.response.Formats.STAMP;
import static io.vecraft.edge.response.Formats.STAMP_OR_NONE;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.TIME_OF_STAMP;
import static io.vecraft.edge.response.Formats.list;

import io.vecraft.coordinator.read.ChecksumAnswer;
import io.vecraft.coordinator.read.CollectionDescription;
import io.vecraft.coordinator.read.CollectionDescription.ReplicaDescription;
import io.vecraft.edge.admin.AliasService;
import io.vecraft.edge.admin.CollectionService;
import io.vecraft.edge.body.SwapBody;
import io.vecraft.journal.api.AutoLayout;
import io.vecraft.journal.api.Standby;
import io.vecraft.journal.catalog.ShardHomes;
import io.vecraft.journal.catalog.ShardSplits;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.ShardPlacement;
import io.vecraft.proto.journal.StandbyEmbedding;
import io.vecraft.proto.journal.StandbyProgress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The responses about collections, their shards and their aliases. */
public final class CollectionResponses {
  /**
   * The collections that a caller may see.
   *
   * @param summary whether they are listed as summaries
   * @param models the local models, if the request asks for them
   */
  public record Listing(
      List<CollectionDescription> all, boolean summary, Optional<List<String>> models) {}

  private record Shard(ShardPlacement placement, List<ReplicaDescription> replicas) {}

  private static final ResponseTable<ReplicaDescription> PROGRESS =
      new ResponseTable<ReplicaDescription>()
          .field("records", COUNT, ReplicaDescription::records)
          .field("applied_offset", COUNT, ReplicaDescription::appliedOffset)
          .field("frontier", STAMP_OR_NONE, ReplicaDescription::frontier)
          .field("staleness_ms", STALENESS, ReplicaDescription::stalenessMs)
          .field("indexed_vectors", COUNT, ReplicaDescription::vectorsIndexed)
          .field("not_indexed_vectors", COUNT, ReplicaDescription::vectorsNotIndexed)
          .field("off_heap_bytes", COUNT, ReplicaDescription::offHeapBytes)
          .field("compacting", BOOL.about("Is being compacted"), ReplicaDescription::compacting)
          .ifAny(
              "layout",
              TEXT.about("That its index has now, such as fast or compact"),
              ReplicaDescription::layout)
          .field(
              "quantization",
              TEXT.about("That its index has now, such as lvq8 or none"),
              ReplicaDescription::quantization)
          .when(replica -> !replica.layout().isEmpty())
          .ifAny(
              "automatic_indexes",
              TEXTS.about("The fields that it has indexed by itself"),
              ReplicaDescription::automaticIndexes);

  private static final ResponseTable<ReplicaDescription> REPLICA =
      new ResponseTable<ReplicaDescription>("ReplicaState")
          .field("node", TEXT, ReplicaDescription::node)
          .include(PROGRESS, replica -> replica);

  private static final ResponseTable<ShardPlacement> HOME =
      new ResponseTable<ShardPlacement>()
          .field("shard", COUNT, ShardPlacement::getShard)
          .field("partition", PARTITION_ID, ShardPlacement::getPartition)
          .field("epoch", COUNT, ShardPlacement::getEpoch)
          .field(
              "moving_to",
              POSITIVE.about("Is on its way to this partition; not there: stays"),
              ShardPlacement::getMovingTo)
          .when(ShardHomes::isMoving);

  private static final ResponseTable<Shard> SHARD =
      new ResponseTable<Shard>("ShardState")
          .about("The freshest replica as if it were the only one, then all of them")
          .include(HOME, Shard::placement)
          .field(
              "root",
              COUNT.about(
                  "Of a shard that comes from a split: the one that the journal has its writes under"),
              s -> ShardSplits.root(s.placement))
          .when(s -> s.placement.hasOrigin())
          .field(
              "splitting_into",
              Formats.<Integer>list(POSITIVE)
                  .about("The shards that will replace it; not there: it is not being split"),
              s -> s.placement.getChildrenList())
          .when(s -> ShardSplits.isSplitting(s.placement))
          .includeIfAny(PROGRESS, s -> SummaryTable.freshest(s.replicas))
          .field("replicas", list(REPLICA), Shard::replicas);

  private static final ResponseTable<StandbyEmbedding> STANDBY =
      new ResponseTable<StandbyEmbedding>("StandbyState")
          .about("Only the description of one collection has more than ready")
          .field("ready", BOOL, StandbyEmbedding::getReady)
          .optional(
              "missing",
              COUNT.about("Records that lack its vectors; absent before the first count"),
              s ->
                  s.getReady() || s.getProgress().hasMissing()
                      ? Optional.<Number>of(s.getProgress().getMissing())
                      : Optional.empty())
          .ifAny("error", TEXT, s -> s.getProgress().getError())
          .ifAny(
              "blocked",
              BOOL.about("Waiting does not help; error says what does"),
              s -> s.getProgress().getBlocked());

  private static final ResponseTable<StandbyProgress> PENDING =
      new ResponseTable<StandbyProgress>("PendingVectors")
          .about("The records that wait for the vectors of their texts; absent if there are none")
          .field("records", COUNT, StandbyProgress::getMissing)
          .ifAny("error", TEXT, StandbyProgress::getError)
          .ifAny("blocked", BOOL.about("Waiting does not help"), StandbyProgress::getBlocked);

  private static final ResponseTable<CollectionState> STATE =
      new ResponseTable<CollectionState>()
          .field("name", COLLECTION, s -> s.getDefinition().getName())
          .field("id", POSITIVE, CollectionState::getId)
          .ifAny("aliases", list(COLLECTION), CollectionState::getAliasesList)
          .include(DefinitionTable.TABLE, s -> Standby.described(s.getDefinition()))
          .ifAny(
              "embedding_since",
              STAMP.about("Of the last switch of the embedding"),
              s -> Standby.lastSwitch(s.getDefinition()))
          .ifAny("standby_embedding", Formats.JSON, s -> s.getDefinition().getStandby().getJson())
          .optional(
              "standby",
              Formats.object(STANDBY),
              s ->
                  Optional.of(s.getDefinition().getStandby())
                      .filter(_ -> s.getDefinition().hasStandby()))
          .field(
              "auto_layout",
              BOOL.about(
                  "The layout is auto: each replica chooses its layout and quantization, and"
                      + " shard_states has them"),
              s -> AutoLayout.isChosen(s.getDefinition()))
          .ifAny("owner", TEXT, s -> s.getDefinition().getOwner())
          .field("created", STAMP, CollectionState::getCreatedStamp)
          .field("time", TIME_OF_STAMP.about("Of the creation"), CollectionState::getCreatedStamp)
          .field("schema_version", STAMP, CollectionState::getSchemaStamp);

  public static final ResponseTable<CollectionDescription> DESCRIPTION =
      new ResponseTable<CollectionDescription>("CollectionDescription")
          .include(STATE, CollectionDescription::state)
          .field("records", COUNT, CollectionDescription::records)
          .optional(
              "used_bytes",
              COUNT.about(
                  "The memory that records and indexes fill, in one replica of each shard; absent while one is unknown"),
              d -> total(d, ReplicaDescription::usedBytes))
          .optional(
              "disk_bytes",
              COUNT.about("Likewise the size of the last checkpoints, without the journal"),
              d -> total(d, replica -> replica.stored().orElseThrow().diskBytes()))
          .optional(
              "retained_bytes",
              COUNT.about("Likewise the ids, metadata and vectors that only old versions have"),
              d -> total(d, replica -> replica.stored().orElseThrow().retainedBytes()))
          .optional(
              "vectors_pending",
              Formats.object(PENDING),
              d -> Optional.of(d.pending()).filter(StandbyProgress::hasMissing))
          .field("shard_states", list(SHARD), CollectionResponses::shards)
          .ifAny("warnings", Found.WARNINGS, CollectionDescription::warnings);

  public static final ResponseTable<Written<CollectionService.Changed>> CHANGED =
      Written.table(
          "CollectionChanged",
          new ResponseTable<CollectionService.Changed>()
              .include(DESCRIPTION, CollectionService.Changed::description)
              .inMessage("collection")
              .messageField("created", CollectionService.Changed::created));

  public static final ResponseTable<Listing> LIST =
      new ResponseTable<Listing>("CollectionList")
          .field("collections", list(DESCRIPTION), l -> l.summary ? List.of() : l.all)
          .optional(
              "summaries",
              list(SummaryTable.TABLE).about("Only with the parameter summary"),
              l -> l.summary ? Optional.of(l.all) : Optional.empty())
          .optional("models", TEXTS.about("Only with the parameter models"), Listing::models)
          // Clients show the warnings at the top of a response.
          .ifAny(
              "warnings",
              Found.WARNINGS,
              l -> l.all.stream().flatMap(one -> one.warnings().stream()).toList());

  public static final ResponseTable<Written<String>> DROPPED =
      Written.outcome("DropAnswer", "name", COLLECTION, "dropped");

  public static final ResponseTable<Written<SwapBody.Pair>> SWAPPED =
      Written.table(
          "SwapAnswer",
          new ResponseTable<SwapBody.Pair>()
              .field("a", COLLECTION, SwapBody.Pair::a)
              .field("b", COLLECTION, SwapBody.Pair::b)
              .constant("outcome", "swapped"));

  public static final ResponseTable<String> COMPACTING =
      new ResponseTable<String>("CompactAnswer")
          .field("name", COLLECTION, name -> name)
          .constant("outcome", "started");

  public static final ResponseTable<Written<ShardPlacement>> MOVING =
      Written.table("ShardAnswer", HOME);

  private static final ResponseTable<Map.Entry<String, String>> ALIAS =
      new ResponseTable<Map.Entry<String, String>>()
          .field("alias", COLLECTION, Map.Entry::getKey)
          .field("collection", COLLECTION, Map.Entry::getValue);

  public static final ResponseTable<Map<String, String>> ALIASES =
      new ResponseTable<Map<String, String>>("AliasList")
          .field("aliases", list(ALIAS), aliases -> List.copyOf(aliases.entrySet()));

  public static final ResponseTable<Written<List<AliasService.Action>>> ALIASES_CHANGED =
      Written.table(
          "ChangeAliasesAnswer",
          new ResponseTable<List<AliasService.Action>>().constant("outcome", "changed"));

  private static final ResponseTable<ChecksumAnswer.Replica> REPLICA_SUM =
      new ResponseTable<ChecksumAnswer.Replica>()
          .field("node", TEXT, ChecksumAnswer.Replica::node)
          .optional(
              "checksum",
              TEXT.with("pattern", "^[0-9a-f]{16}$"),
              replica -> replica.checksum().map(sum -> HexFormat.of().toHexDigits(sum)))
          .ifAny("problem", TEXT.about("why the replica cannot be read"), r -> r.problem());

  private static final ResponseTable<ChecksumAnswer.Shard> SHARD_SUMS =
      new ResponseTable<ChecksumAnswer.Shard>()
          .field("shard", INTEGER, ChecksumAnswer.Shard::shard)
          .field("agree", BOOL, ChecksumAnswer.Shard::agree)
          .field("replicas", list(REPLICA_SUM), ChecksumAnswer.Shard::replicas);

  public static final ResponseTable<Found<ChecksumAnswer>> CHECKSUMS =
      new ResponseTable<Found<ChecksumAnswer>>("Checksums")
          .field(
              "agree",
              BOOL.about("whether the replicas of every shard agree"),
              sums -> sums.value().shards().stream().allMatch(ChecksumAnswer.Shard::agree))
          .field("shards", list(SHARD_SUMS), sums -> sums.value().shards())
          .field("consistency_info", Found.CONSISTENCY, Found::consistency);

  private CollectionResponses() {}

  /** A sum that lacks a shard would mislead, and a caller who is shown no shards gets none. */
  private static Optional<Number> total(
      CollectionDescription collection, ToLongFunction<ReplicaDescription> figure) {
    List<ReplicaDescription> known =
        collection.shards().stream()
            .flatMap(shard -> SummaryTable.freshest(shard.replicas()).stream())
            .filter(replica -> replica.stored().isPresent())
            .toList();
    return known.isEmpty() || known.size() < collection.shards().size()
        ? Optional.empty()
        : Optional.of(known.stream().mapToLong(figure).sum());
  }

  private static List<Shard> shards(CollectionDescription collection) {
    return collection.shards().stream()
        .map(one -> new Shard(collection.state().getPlacements(one.shard()), one.replicas()))
        .toList();
  }
}
