package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.COLLECTION;
import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.JSON;
import static io.vecraft.edge.response.Formats.STALENESS;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.list;
import static io.vecraft.edge.response.Formats.object;

import io.vecraft.coordinator.read.CollectionDescription;
import io.vecraft.coordinator.read.CollectionDescription.ReplicaDescription;
import io.vecraft.coordinator.read.CollectionDescription.ShardDescription;
import io.vecraft.edge.read.Reads;
import io.vecraft.journal.api.Standby;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** A collection in a size that does not depend on its shards, replicas and schema. */
final class SummaryTable {
  /** The freshest replica of each shard that has one. */
  private record Served(int shards, List<ReplicaDescription> replicas) {
    long sum(ToLongFunction<ReplicaDescription> number) {
      return replicas.stream().mapToLong(number).sum();
    }
  }

  private static final ResponseTable<Served> TOTALS =
      new ResponseTable<Served>()
          .about(
              "Over the freshest replica of each shard; absent for a tenant, and with the warning"
                  + " counts_hidden")
          .field(
              "unserved",
              COUNT.about("Shards without a replica"),
              s -> s.shards - s.replicas.size())
          .field(
              "staleness_ms",
              STALENESS.about("The largest"),
              s -> s.replicas.stream().mapToLong(ReplicaDescription::stalenessMs).max().orElse(0))
          .field("indexed_vectors", COUNT, s -> s.sum(ReplicaDescription::vectorsIndexed))
          .field("not_indexed_vectors", COUNT, s -> s.sum(ReplicaDescription::vectorsNotIndexed))
          .field("off_heap_bytes", COUNT, s -> s.sum(ReplicaDescription::offHeapBytes))
          .field(
              "used_bytes",
              COUNT.about(
                  "The memory that records and indexes fill, without the room to grow; absent while a"
                      + " node of an earlier release has a shard"),
              s -> s.sum(ReplicaDescription::usedBytes))
          // A node of an earlier release reports 0 although it has records.
          .when(s -> s.replicas.stream().allMatch(r -> r.usedBytes() > 0 || r.records() == 0));

  private static final ResponseTable<CollectionDefinition> DEFINITION =
      new ResponseTable<CollectionDefinition>()
          .field("tenancy", BOOL, CollectionDefinition::getTenancy)
          .field(
              "text_fields",
              TEXTS.about("Their paths"),
              d -> d.getTextFieldsMap().keySet().stream().sorted().toList())
          .field("dimension", DefinitionTable.DIMENSION, CollectionDefinition::getDimension)
          .field(
              "metric",
              TEXT.about("Of the default vector, such as cosine or l1"),
              CollectionDefinition::getMetric)
          .field("named_vectors", COUNT.about("Their number"), d -> d.getVectorsCount())
          .ifAny("embedding", JSON, CollectionDefinition::getEmbeddingJson);

  static final ResponseTable<CollectionDescription> TABLE =
      new ResponseTable<CollectionDescription>("CollectionSummary")
          .about("Its size does not depend on shards, replicas and schema")
          .field("name", COLLECTION, c -> c.state().getDefinition().getName())
          .field("aliases", list(COLLECTION), c -> c.state().getAliasesList())
          .include(DEFINITION, c -> Standby.described(c.state().getDefinition()))
          .field(
              "records",
              COUNT.about(
                  "Of the tenant, if the call has one; absent with the warning counts_hidden"),
              CollectionDescription::records)
          .when(c -> c.warnings().stream().noneMatch(w -> w.code().equals(Reads.COUNTS_HIDDEN)))
          .field("shard_totals", object(TOTALS), c -> served(c.shards()))
          // A caller who may read only a part of the records is shown no shards.
          .when(c -> !c.shards().isEmpty())
          .ifAny("warnings", Found.WARNINGS, CollectionDescription::warnings);

  private SummaryTable() {}

  /** The replica that stands for its shard. */
  static Optional<ReplicaDescription> freshest(List<ReplicaDescription> replicas) {
    return replicas.stream().max(Comparator.comparingLong(ReplicaDescription::frontier));
  }

  private static Served served(List<ShardDescription> shards) {
    return new Served(
        shards.size(), shards.stream().flatMap(one -> freshest(one.replicas()).stream()).toList());
  }
}
