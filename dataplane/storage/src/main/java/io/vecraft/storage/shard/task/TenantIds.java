package io.vecraft.storage.shard.task;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.journal.api.Tenants;
import io.vecraft.proto.storage.FetchTask;
import io.vecraft.proto.storage.PassageChoice;
import io.vecraft.proto.storage.ShardTask;
import io.vecraft.proto.storage.TaskResult;
import io.vecraft.storage.read.RecordView;
import java.util.List;
import java.util.Optional;

/** Translates between the ids that the clients of a tenant use and those that a shard stores. */
public final class TenantIds {
  private TenantIds() {}

  public static List<String> stored(String tenant, List<String> ids) {
    Optional<String> owner = Optional.of(tenant);
    return ids.stream().map(id -> Tenants.storedId(owner, id)).toList();
  }

  /** Ids in filters stay: {@link RowConditions} looks them up in the tenant. */
  static ShardTask stored(String tenant, ShardTask task) {
    ShardTask.Builder stored = task.toBuilder();
    return switch (task.getKindCase()) {
      case SCORE ->
          stored
              .setScore(
                  task.getScore().toBuilder()
                      .clearIds()
                      .addAllIds(stored(tenant, task.getScore().getIdsList())))
              .build();
      case VALUES ->
          stored
              .setValues(
                  task.getValues().toBuilder()
                      .clearIds()
                      .addAllIds(stored(tenant, task.getValues().getIdsList())))
              .build();
      case FETCH ->
          stored
              .setFetch(
                  withStoredScores(tenant, task.getFetch())
                      .clearIds()
                      .addAllIds(stored(tenant, task.getFetch().getIdsList())))
              .build();
      case DELETES, SPELLINGS -> task;
      case TEXT_STATISTICS, TEXT, SPARSE_STATISTICS, NEAREST, COUNT, FACET, ORDER, KIND_NOT_SET ->
          task;
      case TENANTS, VERSIONS -> {
        if (!task.getTenants().getOnly().equals(tenant)) {
          throw new VecraftException(
              ErrorCode.INVALID_ARGUMENT, "a tenant cannot list the others", "tasks");
        }
        yield task;
      }
    };
  }

  private static FetchTask.Builder withStoredScores(String tenant, FetchTask task) {
    FetchTask.Builder stored = task.toBuilder();
    if (task.hasPassages()) {
      PassageChoice.Builder choice = stored.getPassagesBuilder().clearRecordScores();
      task.getPassages()
          .getRecordScoresMap()
          .forEach((id, score) ->
              choice.putRecordScores(Tenants.storedId(Optional.of(tenant), id), score));
    }
    return stored;
  }

  public static List<RecordView> shown(List<RecordView> records) {
    return records.stream().map(TenantIds::shown).toList();
  }

  static RecordView shown(RecordView record) {
    return new RecordView(
        Tenants.idOf(record.id()),
        record.version(),
        record.metadata(),
        record.vector(),
        record.vectors());
  }

  static TaskResult shown(TaskResult result) {
    TaskResult.Builder shown = result.toBuilder();
    return switch (result.getKindCase()) {
      case RANKED -> {
        List<String> ids = result.getRanked().getIdsList().stream().map(Tenants::idOf).toList();
        yield shown.setRanked(result.getRanked().toBuilder().clearIds().addAllIds(ids)).build();
      }
      case SORTED -> {
        shown
            .getSortedBuilder()
            .getEntriesBuilderList()
            .forEach(e -> e.setId(Tenants.idOf(e.getId())));
        yield shown.build();
      }
      case VALUES -> {
        shown
            .getValuesBuilder()
            .getEntriesBuilderList()
            .forEach(e -> e.setId(Tenants.idOf(e.getId())));
        yield shown.build();
      }
      case RECORDS -> {
        shown
            .getRecordsBuilder()
            .getRecordsBuilderList()
            .forEach(r -> r.setId(Tenants.idOf(r.getId())));
        yield shown.build();
      }
      case TEXT_STATISTICS,
          SPELLINGS,
          SPARSE_STATISTICS,
          COUNT,
          FACET,
          TENANTS,
          DELETES,
          KIND_NOT_SET ->
          result;
    };
  }
}
