package io.vecraft.coordinator.read;

import com.google.protobuf.ByteString;
import io.vecraft.common.Deadline;
import io.vecraft.coordinator.CheckedFilter;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.query.QueryPage;
import io.vecraft.proto.storage.FilterNode;
import io.vecraft.proto.storage.Matches;
import io.vecraft.proto.storage.OrderTask;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.ShardTasks;
import io.vecraft.proto.storage.SortedIds;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.proto.storage.TaskResults;
import io.vecraft.storage.read.RecordReader;
import io.vecraft.storage.read.WireFilters;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies the filter of the caller's roles, as it holds in the collection of a plan. A query tree
 * gets it below its nodes, on the tasks that go to the shards, so that no node can read past it.
 * Immutable.
 */
final class RoleFilter {
  private static final RoleFilter NONE = new RoleFilter(Optional.empty());

  private final Optional<Filter> filter;

  private RoleFilter(Optional<Filter> filter) {
    this.filter = filter;
  }

  static RoleFilter of(ReadPlan plan, ReadOptions options) {
    Optional<Filter> filter = options.aliases().filterIn(plan.collection());
    // Its warnings are left out: the caller has not written it, and cannot change it.
    return filter.isEmpty()
        ? NONE
        : new RoleFilter(CheckedFilter.of(filter, plan.collection()).filter());
  }

  /** What the shards are asked for a request with that filter. */
  Optional<Filter> and(Optional<Filter> own) {
    if (filter.isEmpty()) {
      return own;
    }
    return own.isEmpty() ? filter : Optional.of(new Filter.And(List.of(own.get(), filter.get())));
  }

  /** For the key of a cached query; empty without a filter. */
  ByteString bytes() {
    return filter.map(f -> WireFilters.toWire(f).toByteString()).orElse(ByteString.EMPTY);
  }

  /** Strategy, work and corrections depend on the hidden records, so they are not reported. */
  List<QueryPage> shown(List<QueryPage> pages) {
    return filter.isEmpty()
        ? pages
        : pages.stream()
            .map(page ->
                page.toBuilder()
                    .clearCorrections()
                    .clearVisited()
                    .clearStrategies()
                    .addStrategies("hidden")
                    .build())
            .toList();
  }

  /** Those of the ids whose records the caller may read; all of them without a filter. */
  List<String> visible(List<String> ids, RecordReader reader, long asOf, Deadline deadline) {
    if (filter.isEmpty() || ids.isEmpty()) {
      return ids;
    }
    ShardTasks tasks = ShardTasks.newBuilder().addTasks(visibleAmong(ids)).build();
    Set<String> visible = idsIn(reader.run(tasks, asOf, deadline).getResults(0));
    return ids.stream().filter(visible::contains).toList();
  }

  /** Runs a round of a query as if the hidden records did not exist, except for statistics. */
  TaskResults run(ShardTasks tasks, RecordReader reader, long asOf, Deadline deadline) {
    if (filter.isEmpty()) {
      return reader.run(tasks, asOf, deadline);
    }
    var asked = ShardTasks.newBuilder();
    for (ShardTask task : tasks.getTasksList()) {
      asked.addTasks(narrowed(task));
      if (namesRecords(task)) {
        asked.addTasks(
            visibleAmong(
                task.hasFetch() ? task.getFetch().getIdsList() : task.getValues().getIdsList()));
      }
    }
    var answers = reader.run(asked.build(), asOf, deadline).getResultsList().iterator();
    var results = TaskResults.newBuilder();
    for (ShardTask task : tasks.getTasksList()) {
      TaskResult result = answers.next();
      results.addResults(namesRecords(task) ? only(idsIn(answers.next()), result) : result);
    }
    return results.build();
  }

  /** A fetch without ids reads what the preceding task has ranked, and that has the filter. */
  private static boolean namesRecords(ShardTask task) {
    return task.hasValues() || task.getFetch().getIdsCount() > 0;
  }

  private ShardTask narrowed(ShardTask task) {
    ShardTask.Builder copy = task.toBuilder();
    return switch (task.getKindCase()) {
      case TEXT -> {
        copy.getTextBuilder()
            .setFilter(both(task.getText().hasFilter(), task.getText().getFilter()));
        yield copy.build();
      }
      case NEAREST -> {
        copy.getNearestBuilder()
            .setFilter(both(task.getNearest().hasFilter(), task.getNearest().getFilter()));
        yield copy.build();
      }
      case SCORE -> {
        copy.getScoreBuilder()
            .setFilter(both(task.getScore().hasFilter(), task.getScore().getFilter()));
        yield copy.build();
      }
      case COUNT -> {
        narrow(copy.getCountBuilder().getMatchesBuilder());
        yield copy.build();
      }
      case FACET -> {
        narrow(copy.getFacetBuilder().getMatchesBuilder());
        yield copy.build();
      }
      case ORDER -> {
        narrow(copy.getOrderBuilder().getMatchesBuilder());
        yield copy.build();
      }
      // These take no filter, so their results are cut.
      case FETCH, VALUES -> task;
      case TEXT_STATISTICS, SPELLINGS, SPARSE_STATISTICS, KIND_NOT_SET -> task;
      case TENANTS, DELETES, VERSIONS ->
          throw new IllegalArgumentException("no query lists tenants or deletes");
    };
  }

  private void narrow(Matches.Builder matches) {
    matches.setFilter(both(matches.hasFilter(), matches.getFilter()));
  }

  private FilterNode both(boolean present, FilterNode own) {
    FilterNode role = WireFilters.toWire(filter.orElseThrow());
    return present
        ? FilterNode.newBuilder().setKind(FilterNode.Kind.AND).addParts(own).addParts(role).build()
        : role;
  }

  private ShardTask visibleAmong(List<String> ids) {
    Matches.Builder matches =
        Matches.newBuilder().setFilter(both(true, WireFilters.toWire(new Filter.Ids(ids))));
    return ShardTask.newBuilder()
        .setOrder(OrderTask.newBuilder().setMatches(matches).setLimit(Math.max(1, ids.size())))
        .build();
  }

  private static Set<String> idsIn(TaskResult sorted) {
    return sorted.getSorted().getEntriesList().stream()
        .map(SortedIds.Entry::getId)
        .collect(Collectors.toSet());
  }

  private static TaskResult only(Set<String> visible, TaskResult result) {
    var kept = TaskResult.newBuilder();
    if (result.hasValues()) {
      kept.getValuesBuilder()
          .addAllEntries(
              result.getValues().getEntriesList().stream()
                  .filter(entry -> visible.contains(entry.getId()))
                  .toList());
    } else {
      kept.getRecordsBuilder()
          .addAllRecords(
              result.getRecords().getRecordsList().stream()
                  .filter(record -> visible.contains(record.getId()))
                  .toList());
    }
    return kept.build();
  }
}
