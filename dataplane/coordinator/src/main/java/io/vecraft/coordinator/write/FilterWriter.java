package io.vecraft.coordinator.write;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.write.Appender.Outcome;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.api.RequestParts;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.Append;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.OpenShard;
import io.vecraft.proto.journal.Operation;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.OperationOutcome.Kind;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Deletes and patches by filter.
 *
 * <ol>
 *   <li>A record without effect in TRANSACTION, under the request's id, takes the stamp S. A retry
 *       is answered with the first one: S is the same, so is what matches at it, and so are the
 *       chunks below. Everything acknowledged before the request began is below S.
 *   <li>What matches at S is read shard by shard, and journaled in chunks: each id with the version
 *       seen, so that a record that has changed since is skipped.
 *   <li>The replicas' outcomes are counted.
 * </ol>
 *
 * <p>If the name moves to another collection meanwhile, the request begins again there.
 */
final class FilterWriter {
  /** Operations in one record of the journal. */
  static final int CHUNK = 5_000;

  /** Of the patches in one record; a local cluster takes records of 8 MiB. */
  private static final int CHUNK_BYTES = 4 << 20;

  /** Patches of a text in one record: their records are read whole. */
  private static final int TEXT_CHUNK = 50;

  private final ClusterAccess cluster;
  private final Appender appender;
  private final CollectionRouter router;
  private final ItemOperations.Factory operations;
  private final CapacityLimit capacity;
  private final VersionLimit versions;

  FilterWriter(
      ClusterAccess cluster,
      Appender appender,
      CollectionRouter router,
      ItemOperations.Factory operations,
      VersionLimit versions) {
    this.versions = versions;
    this.cluster = cluster;
    this.appender = appender;
    this.router = router;
    this.operations = operations;
    this.capacity = new CapacityLimit(cluster);
  }

  /**
   * One request.
   *
   * @param name of the collection, or an alias
   * @param patch empty for a delete
   */
  record Request(
      WriteContext context, String name, Filter filter, Optional<FilterPatch> patch, Ack ack) {

    ByteString digest() {
      return context.digest(
          patch
              .map(p -> new String(p.metadata(), StandardCharsets.UTF_8))
              .map(json -> RequestDigest.ofTexts("patch_by_filter", name, filter.toString(), json))
              .orElseGet(() -> RequestDigest.ofTexts("delete_by_filter", name, filter.toString())));
    }
  }

  /** Operations of one shard that are in the log. */
  private record Written(ShardId shard, List<Operation> operations, long stamp) {}

  FilterAnswer write(Request request) {
    boolean wrote = false;
    for (int attempt = 1; ; attempt++) {
      var written = new ArrayList<Written>();
      try {
        // Without a match no partition would notice that the name has moved.
        CollectionState collection = router.newest(request.context(), request.name());
        Optional<FilterAnswer> answer = new Run(request, collection, written).run();
        if (answer.isPresent()) {
          return answer.get();
        }
        if (attempt == MovedRetry.ATTEMPTS) {
          throw new VecraftException(
              ErrorCode.UNAVAILABLE, request.name() + " keeps moving to other collections");
        }
        wrote |= !written.isEmpty();
      } catch (VecraftException e) {
        if (!wrote && written.isEmpty() && e.code() != ErrorCode.DEADLINE_EXCEEDED) {
          throw e;
        }
        throw new VecraftException(
            ErrorCode.OUTCOME_UNKNOWN,
            "some of the matching records are %s, not all: %s; retry with the same request id"
                .formatted(request.patch().isPresent() ? "patched" : "deleted", e.reason()));
      }
    }
  }

  /** A request in one collection. For one thread. */
  private final class Run {
    private final Request request;
    private final WriteContext context;
    private final ByteString digest;
    private final List<Written> written;
    private CollectionState collection;

    Run(Request request, CollectionState collection, List<Written> written) {
      this.request = request;
      this.context = request.context();
      this.digest = request.digest();
      this.collection = collection;
      this.written = written;
    }

    /** Empty if the name has moved to another collection. */
    Optional<FilterAnswer> run() {
      CheckedFilter checked = CheckedFilter.of(Optional.of(request.filter()), collection);
      int chunk = request.patch().map(this::checkedChunk).orElse(CHUNK);
      long asOf = mark();
      long barrier = cluster.barriers().sync(partitions(), context.deadline()).stamp();
      cluster.replicas().awaitCatalog(barrier, context.deadline());
      // The first attempt of a retry may have been for an earlier collection of the name.
      for (int number : asOf < collection.getCreatedStamp() ? List.<Integer>of() : shards()) {
        var shard = new ShardId(collection.getId(), number);
        List<List<RecordView>> chunks =
            cluster
                .replicas()
                .read(
                    shard, asOf, context.deadline(), r -> chunks(r, checked.filter(), asOf, chunk));
        for (int part = 0; part < chunks.size(); part++) {
          if (!append(shard, part, chunks.get(part))) {
            return Optional.empty();
          }
        }
      }
      return Optional.of(count(asOf, checked));
    }

    /** Refuses a bad patch also if nothing matches; returns how many go into one record. */
    private int checkedChunk(FilterPatch patch) {
      var item = new WriteItem.Patch("any", patch.metadata(), Condition.NONE);
      Operation sample = operations.of(context, collection).alone(item, "vectors[0]");
      if (embeds(patch) && RecordText.in(patch.metadata()).orElseThrow().isBlank()) {
        throw new VecraftException(
            ErrorCode.INVALID_ARGUMENT,
            "the collection makes vectors of texts, so the text cannot be empty",
            "metadata.text");
      }
      List<Operation> samples =
          shards().stream().map(shard -> sample.toBuilder().setShard(shard).build()).toList();
      // Only here: waiting between chunks would turn a large patch into a partial one.
      new TextBacklogLimit(cluster).await(context, samples);
      capacity.check(context, samples);
      return Math.clamp(
          CHUNK_BYTES / Math.max(1, patch.metadata().length),
          1,
          embeds(patch) ? TEXT_CHUNK : CHUNK);
    }

    private boolean embeds(FilterPatch patch) {
      return !collection.getDefinition().getEmbeddingJson().isEmpty()
          && RecordText.in(patch.metadata()).isPresent();
    }

    private long mark() {
      Operation mark =
          Operation.newBuilder()
              .setCollectionId(collection.getId())
              .setOpenShard(
                  OpenShard.newBuilder().setEpoch(1).setSchemaStamp(collection.getSchemaStamp()))
              .build();
      Outcome outcome =
          appender.append(Partitions.TRANSACTION, append(0, List.of(mark)), context.deadline());
      if (isMoved(outcome)) {
        throw new VecraftException(
            ErrorCode.COLLECTION_NOT_FOUND,
            "collection " + collection.getDefinition().getName() + " is being dropped",
            "collection");
      }
      return outcome.orThrow().stamp();
    }

    private List<List<RecordView>> chunks(
        ShardReader reader, Optional<Filter> filter, long asOf, int count) {
      var matches = new ArrayList<RecordView>();
      RecordReader records = RecordReader.of(reader, context.tenant());
      try (ShardReader.Pin pin = reader.pin(asOf)) {
        Optional<String> after = Optional.empty();
        while (true) {
          context.deadline().check("reading what matches the filter");
          List<RecordView> page =
              records.scroll(filter, after, CHUNK, asOf, Include.NOTHING, context.deadline());
          matches.addAll(page);
          if (page.size() < CHUNK) {
            return request.patch().isPresent()
                ? PatchedRecords.chunks(records, collection.getDefinition(), matches, asOf, count)
                : Lists.partition(matches, count);
          }
          after = Optional.of(page.getLast().id());
        }
      }
    }

    /** Journals one chunk; false if the name has moved to another collection. */
    private boolean append(ShardId shard, int part, List<RecordView> records) {
      Set<Integer> shards = Set.of(shard.shard());
      for (int attempt = 1; ; attempt++) {
        List<Operation> chunk = operationsOf(records);
        if (request.patch().isPresent()) {
          versions.checkMatches(context, chunk);
        }
        if (!written.isEmpty()) {
          // A small request can add much data. As a part it does not pass for a retry of its mark.
          capacity.check(context.part(part), chunk);
        }
        int partition = collection.getPlacements(shard.shard()).getPartition();
        Outcome outcome = appender.append(partition, append(part, chunk), context.deadline());
        if (!isMoved(outcome) || MovedRetry.ends(attempt, collection, shards)) {
          written.add(new Written(shard, chunk, outcome.orThrow().stamp()));
          return true;
        }
        collection = router.again(context, request.name(), collection, shards, attempt);
        if (collection.getId() != shard.collectionId()) {
          return false;
        }
      }
    }

    private List<Operation> operationsOf(List<RecordView> records) {
      if (request.patch().isEmpty()) {
        return records.stream()
            .map(record -> Operations.deleteOf(collection, context.tenant(), record))
            .toList();
      }
      FilterPatch patch = request.patch().get();
      List<WriteItem.Patch> patches =
          records.stream()
              .map(r ->
                  new WriteItem.Patch(r.id(), patch.metadata(), Condition.ifVersion(r.version())))
              .toList();
      ItemOperations made = operations.of(context, collection);
      if (embeds(patch)) {
        return withVectors(patch, patches).stream()
            .map(item -> made.alone(item, "vectors[0]"))
            .toList();
      }
      // All share the checked metadata of the first.
      Operation first = made.alone(patches.getFirst(), "vectors[0]");
      return patches.stream()
          .map(item ->
              first.toBuilder()
                  .setPatch(
                      first.getPatch().toBuilder()
                          .setId(context.storedId(item.id()))
                          .setPrecondition(item.condition().toProto()))
                  .build())
          .toList();
    }

    /** Records with large named vectors do not fit into one answer, and are read in halves. */
    private List<WriteItem> withVectors(FilterPatch patch, List<WriteItem.Patch> patches) {
      try {
        return patch.texts().prepare(collection.getDefinition().getName(), patches).stream()
            .map(FilterWriter::asPatch)
            .toList();
      } catch (VecraftException e) {
        if (e.code() != ErrorCode.LIMIT_EXCEEDED || patches.size() == 1) {
          throw e;
        }
        return Lists.partition(patches, Math.ceilDiv(patches.size(), 2)).stream()
            .flatMap(half -> withVectors(patch, half).stream())
            .toList();
      }
    }

    private Append append(int part, List<Operation> chunk) {
      return Append.newBuilder()
          .setRequestId(
              part == 0 ? context.requestId() : RequestParts.id(context.requestId(), part))
          .setRequestDigest(digest)
          .setPrincipal(context.principal())
          .setTraceId(context.traceId())
          .setTenant(context.tenant().orElse(""))
          .setMinStamp(Math.max(context.sessionStamp(), collection.getSchemaStamp()))
          .addAllOperations(chunk)
          .build();
    }

    private FilterAnswer count(long asOf, CheckedFilter checked) {
      long stamp = written.stream().mapToLong(Written::stamp).max().orElse(asOf);
      long changed = 0;
      long all = 0;
      if (!written.isEmpty()) {
        var unused = cluster.barriers().sync(partitions(), context.deadline());
      }
      for (Written w : written) {
        if (request.ack() == Ack.APPLIED) {
          cluster.replicas().awaitAll(w.shard(), w.stamp(), context.deadline());
        }
        Collection<Kind> kinds =
            cluster
                .replicas()
                .read(
                    w.shard(),
                    w.stamp(),
                    context.deadline(),
                    reader -> OutcomeReader.of(reader, w.operations(), w.stamp()))
                .values();
        changed += kinds.stream().filter(k -> k == Kind.DELETED || k == Kind.UPDATED).count();
        all += kinds.size();
      }
      long session = Math.max(stamp, context.sessionStamp());
      return new FilterAnswer(asOf, changed, all - changed, stamp, session, checked.warnings());
    }

    /** The shards that may have records of the request. */
    private List<Integer> shards() {
      return context
          .tenant()
          .map(tenant -> List.of(ShardHash.shardOf(tenant, collection.getPlacementsCount())))
          .orElseGet(() -> ShardIds.numbers(collection));
    }

    private Set<Integer> partitions() {
      var partitions = new TreeSet<Integer>();
      shards().forEach(shard -> partitions.add(collection.getPlacements(shard).getPartition()));
      return partitions;
    }
  }

  /** An upsert that gives a patched record its new vector, without the rest of the record. */
  private static WriteItem asPatch(WriteItem item) {
    if (!(item instanceof WriteItem.Pinned(WriteItem.Patch asked, WriteItem.Upsert whole))) {
      return item;
    }
    ByteString vector = ByteString.copyFrom(Operations.littleEndian(whole.vector()));
    return new WriteItem.Patch(
        asked.id(),
        asked.metadata(),
        whole.condition(),
        List.of(NamedVector.newBuilder().setDense(vector).build()));
  }

  private static boolean isMoved(Outcome outcome) {
    return outcome instanceof Outcome.Failed(VecraftException error)
        && error.code() == ErrorCode.MOVED;
  }
}
