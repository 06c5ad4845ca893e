package io.vecraft.coordinator.write;

import com.google.common.collect.Lists;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.coordinator.ClusterAccess;
import io.vecraft.coordinator.append.ShardIds;
import io.vecraft.coordinator.request.Batch;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.coordinator.request.ItemResult.Outcome;
import io.vecraft.coordinator.request.Operations;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.index.filter.Filter;
import io.vecraft.journal.catalog.ShardHash;
import io.vecraft.proto.journal.CollectionState;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.ShardId;
import io.vecraft.storage.read.ShardReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the items of one operation of a {@link Batch}. Upserts and patches that depend on their
 * records take rounds:
 *
 * <ol>
 *   <li>Read the records at a timestamp from {@link Marks}: their versions, whether they match the
 *       filter, and their sizes, which divide patches into chunks.
 *   <li>Write each item for the version that was read, so no predicate enters the journal.
 *   <li>Repeat with those whose record has changed in between.
 * </ol>
 *
 * <p>Safe for concurrent use.
 */
record ItemsWriter(
    ClusterAccess cluster, CollectionRouter router, BatchWriter batches, Marks marks) {
  /** Of an operation whose records keep changing. */
  static final int ROUNDS_MAX = 8;

  /**
   * One operation.
   *
   * @param list its path in the request
   * @param onlyIf what an existing record must match
   */
  record Request(
      WriteContext context,
      String name,
      Batch batch,
      List<? extends WriteItem> items,
      Optional<Filter> onlyIf,
      String list) {}

  /** What was read of a record. */
  private record Seen(long version, long bytes, boolean matches) {}

  /**
   * Writes as further steps of {@code parts}.
   *
   * @param wrote is run when something may be in the journal
   */
  BatchAnswer.Result write(Request request, Parts parts, Runnable wrote) {
    return new Run(request, parts, wrote).run();
  }

  /** For one thread. */
  private final class Run {
    private final Request request;
    private final WriteContext context;
    private final Parts parts;
    private final Runnable wrote;
    private final ItemResult[] results;
    private long stamp;

    Run(Request request, Parts parts, Runnable wrote) {
      this.request = request;
      this.context = request.context();
      this.parts = parts;
      this.wrote = wrote;
      this.results = new ItemResult[request.items().size()];
    }

    BatchAnswer.Result run() {
      List<Integer> pending = IntStream.range(0, results.length).boxed().toList();
      for (int round = 0; round < ROUNDS_MAX && !pending.isEmpty(); round++) {
        pending = round(pending);
        parts.nextStep();
      }
      for (int position : pending) {
        String id = results[position].id();
        results[position] =
            new ItemResult(
                id,
                0,
                Outcome.CONFLICT,
                "record %s keeps changing, or its metadata would exceed --max-metadata-bytes"
                    .formatted(id));
      }
      long skipped =
          Arrays.stream(results)
              .filter(r -> r.outcome() == Outcome.CONFLICT || r.outcome() == Outcome.NOT_FOUND)
              .count();
      return new BatchAnswer.Result(List.of(results), results.length - skipped, skipped, stamp);
    }

    /** Returns the positions that have to be written again. */
    private List<Integer> round(List<Integer> pending) {
      boolean reads =
          request.onlyIf().isPresent()
              || (pending.size() > 1 && item(pending.getFirst()) instanceof WriteItem.Patch);
      CollectionState collection =
          reads ? router.newest(context, request.name()) : router.find(context, request.name());
      Map<String, Seen> seen = reads ? read(collection, pending) : Map.of();
      var items = new LinkedHashMap<Integer, WriteItem>();
      for (int position : pending) {
        if (request.onlyIf().isEmpty()) {
          items.put(position, item(position));
        } else {
          pinned(position, seen.get(item(position).id())).ifPresent(i -> items.put(position, i));
        }
      }
      var again = new ArrayList<Integer>();
      List<List<Integer>> chunks = chunks(collection, items, seen);
      for (int part = 0; part < chunks.size(); part++) {
        again.addAll(write(collection, parts.get(part), chunks.get(part), items));
      }
      return again;
    }

    private WriteItem item(int position) {
      return request.items().get(position);
    }

    private Map<String, Seen> read(CollectionState collection, List<Integer> positions) {
      var partitions = new TreeSet<Integer>();
      for (int position : positions) {
        int head = ShardIds.headOf(collection, context.storedId(item(position).id()));
        partitions.add(collection.getPlacements(head).getPartition());
      }
      Optional<Filter> filter = CheckedFilter.of(request.onlyIf(), collection).filter();
      Include include =
          item(positions.getFirst()) instanceof WriteItem.Patch
              ? PatchedRecords.sized(collection.getDefinition())
              : Include.NOTHING;
      long asOf = marks.take(parts.get(0), collection, parts.digest(), partitions);
      stamp = Math.max(stamp, asOf);
      // The first attempt of a retry may have been for an earlier collection of the name.
      return asOf < collection.getCreatedStamp()
          ? Map.of()
          : cluster.acrossSplits(() -> read(collection, positions, filter, include, asOf));
    }

    private Map<String, Seen> read(
        CollectionState known,
        List<Integer> positions,
        Optional<Filter> filter,
        Include include,
        long asOf) {
      CollectionState collection = ShardIds.newest(cluster, known);
      var ids = new TreeMap<Integer, List<String>>();
      for (int position : positions) {
        String id = item(position).id();
        int shard = ShardHash.shardOf(collection, context.storedId(id));
        ids.computeIfAbsent(shard, _ -> new ArrayList<>()).add(id);
      }
      var seen = new HashMap<String, Seen>();
      ids.forEach((shard, some) ->
          seen.putAll(
              cluster
                  .replicas()
                  .read(
                      new ShardId(collection.getId(), shard),
                      asOf,
                      context.deadline(),
                      reader -> read(reader, some, filter, include, asOf))));
      return seen;
    }

    private Map<String, Seen> read(
        ShardReader reader, List<String> ids, Optional<Filter> filter, Include include, long asOf) {
      RecordReader records = RecordReader.of(reader, context.tenant());
      var seen = new HashMap<String, Seen>();
      try (ShardReader.Pin pin = reader.pin(asOf)) {
        for (List<String> some : Lists.partition(ids, FilterWriter.CHUNK)) {
          var matching = new HashSet<String>();
          if (filter.isPresent()) {
            Optional<Filter> both =
                Optional.of(new Filter.And(List.of(new Filter.Ids(some), filter.get())));
            records
                .scroll(
                    both, Optional.empty(), some.size(), asOf, Include.NOTHING, context.deadline())
                .forEach(record -> matching.add(record.id()));
          }
          PatchedRecords.read(
              records,
              some,
              asOf,
              include,
              r ->
                  seen.put(
                      r.id(),
                      new Seen(r.version(), PatchedRecords.bytes(r), matching.contains(r.id()))));
        }
      }
      return seen;
    }

    /** The item for its record as it was read; empty, with its result set, if it is not written. */
    private Optional<WriteItem> pinned(int position, @Nullable Seen record) {
      WriteItem item = item(position);
      Condition asked = item.condition();
      Condition found =
          record == null ? Condition.IF_ABSENT : Condition.ifVersion(record.version());
      if (record == null
          && (item instanceof WriteItem.Patch || asked.equals(Condition.IF_PRESENT))) {
        results[position] = ItemResult.of(item.id(), 0, Outcome.NOT_FOUND);
        return Optional.empty();
      }
      boolean holds =
          !asked.conditional() || asked.equals(Condition.IF_PRESENT) || asked.equals(found);
      if (!holds || (record != null && !record.matches())) {
        results[position] = ItemResult.of(item.id(), 0, Outcome.CONFLICT);
        return Optional.empty();
      }
      return Optional.of(
          switch (item) {
            case WriteItem.Patch patch -> patch.of(patch.id(), found);
            case WriteItem.Upsert u ->
                new WriteItem.Upsert(
                    u.id(), u.vector(), u.metadata(), u.text(), found, u.vectors());
            default -> throw new IllegalArgumentException("only upserts and patches have a filter");
          });
    }

    /** Only patches are divided: they may share their metadata, and stand for whole records. */
    private List<List<Integer>> chunks(
        CollectionState collection, Map<Integer, WriteItem> items, Map<String, Seen> seen) {
      var chunks = new ArrayList<List<Integer>>();
      long dense = (long) collection.getDefinition().getDimension() * Float.BYTES;
      long written = 0;
      long whole = 0;
      int texts = 0;
      for (Map.Entry<Integer, WriteItem> item : items.entrySet()) {
        long own = 0;
        long stored = 0;
        int text = 0;
        if (item.getValue() instanceof WriteItem.Patch patch) {
          Seen record = seen.get(patch.id());
          own =
              Operations.bytes(Operations.of(collection, context.tenant(), patch))
                  + FilterWriter.passageBytes(collection, patch);
          stored = record == null ? 0 : record.bytes() + dense + own;
          text = FilterWriter.embeds(collection, patch) ? 1 : 0;
        }
        written += own;
        whole += stored;
        texts += text;
        if (chunks.isEmpty()
            || written > FilterWriter.CHUNK_BYTES
            || whole > PatchedRecords.BYTES_MAX
            || texts > FilterWriter.TEXT_CHUNK) {
          chunks.add(new ArrayList<>());
          written = own;
          whole = stored;
          texts = text;
        }
        chunks.getLast().add(item.getKey());
      }
      return chunks;
    }

    /** Writes one chunk; returns the positions whose record is no longer as it was read. */
    private List<Integer> write(
        CollectionState collection,
        WriteContext part,
        List<Integer> positions,
        Map<Integer, WriteItem> items) {
      List<WriteItem> chunk = positions.stream().map(items::get).toList();
      if (chunk.getFirst() instanceof WriteItem.Patch) {
        List<WriteItem.Patch> patches = Lists.transform(chunk, WriteItem.Patch.class::cast);
        chunk = request.batch().texts().prepare(collection.getDefinition().getName(), patches);
      }
      var write =
          new BatchWriter.Request(
              part, request.name(), chunk, request.list(), parts.digest(), request.batch().ack());
      // Otherwise further chunks or rounds may be missing, even if this chunk is in the journal.
      boolean isAll =
          positions.size() == results.length
              && request.onlyIf().isEmpty()
              && chunk.stream().noneMatch(WriteItem.Pinned.class::isInstance);
      WriteAnswer answer;
      try {
        answer = batches.write(write, collection);
      } catch (VecraftException e) {
        throw isAll ? e : e.inSession(0);
      }
      wrote.run();
      stamp = Math.max(stamp, answer.stamp());
      var again = new ArrayList<Integer>();
      for (int i = 0; i < positions.size(); i++) {
        ItemResult result = answer.results().get(i);
        if (result.outcome() == Outcome.UNAVAILABLE
            || result.outcome() == Outcome.OUTCOME_UNKNOWN) {
          throw new VecraftException(
                  ErrorCode.OUTCOME_UNKNOWN,
                  "record %s: %s".formatted(result.id(), result.message()))
              .inSession(isAll ? ResultList.journaled(answer) : 0);
        }
        results[positions.get(i)] = result;
        boolean pinnedHere =
            request.onlyIf().isPresent()
                || (chunk.get(i) instanceof WriteItem.Pinned pinned
                    && !pinned.asked().condition().conditional());
        if (result.outcome() == Outcome.CONFLICT && pinnedHere) {
          again.add(positions.get(i));
        }
      }
      return again;
    }
  }
}
