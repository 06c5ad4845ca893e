package io.vecraft.edge.body;

import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.write.Writes.Change;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.api.BatchDelete;
import io.vecraft.proto.api.BatchOperation;
import io.vecraft.proto.api.BatchPatch;
import io.vecraft.proto.api.MatchingPatch;
import io.vecraft.proto.api.WriteBatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Batches of several operations, as gRPC messages have them. */
public final class BatchMessages {
  private final Checks checks;

  private BatchMessages(Checks checks) {
    this.checks = checks;
  }

  public static BatchBody.Request read(WriteBatchRequest request, Checks checks) {
    List<Change> changes =
        each(request.getOperationsList(), "operations", new BatchMessages(checks)::change);
    return new BatchBody.Request(
        BatchBody.counted(changes, checks), MessageValues.ack(request.getAck()));
  }

  private static <M, V> List<V> each(List<M> messages, String list, BiFunction<M, String, V> read) {
    return IntStream.range(0, messages.size())
        .mapToObj(i -> read.apply(messages.get(i), list + "[" + i + "]"))
        .toList();
  }

  private Change change(BatchOperation operation, String path) {
    Optional<Filter> onlyIf = filter(operation.getIfMatches(), path + ".if_matches");
    var given = new ArrayList<Change>();
    if (operation.getUpsertCount() > 0) {
      given.add(
          new Change.Upsert(
              each(
                  operation.getUpsertList(),
                  path + ".upsert",
                  (m, at) -> RecordMessages.record(m, checks, at)),
              onlyIf));
    }
    if (operation.getPatchCount() > 0) {
      given.add(
          new Change.Patch(each(operation.getPatchList(), path + ".patch", this::patch), onlyIf));
    }
    if (operation.getDeleteCount() > 0) {
      given.add(new Change.Delete(each(operation.getDeleteList(), path + ".delete", this::delete)));
    }
    if (operation.hasPatchMatching()) {
      given.add(matching(operation.getPatchMatching(), path + ".patch_matching"));
    }
    filter(operation.getDeleteMatching(), path + ".delete_matching")
        .ifPresent(filter -> given.add(new Change.DeleteMatching(filter)));
    return BatchBody.one(given, onlyIf.isPresent(), path);
  }

  private Optional<Filter> filter(String text, String path) {
    return text.isEmpty() ? Optional.empty() : Optional.of(checks.filterText(text, path));
  }

  private WriteItem.Delete delete(BatchDelete delete, String path) {
    return RecordMessages.delete(delete.getId(), delete.getIfVersion(), checks, path);
  }

  private WriteItem.Patch patch(BatchPatch patch, String path) {
    return new WriteItem.Patch(
        checks.id(patch.getId(), path + ".id"),
        RecordMessages.metadata(
            patch.hasMetadata(), patch.getMetadata(), patch.getMetadataJson(), checks, path),
        RecordMessages.condition(patch.getIfVersion(), checks, path),
        VectorMessages.patched(
            patch.hasVector(), patch.getVector(), patch.getVectorsMap(), checks, path),
        RecordMessages.edit(
            patch.getReplace(), patch.getAt(), patch.getRemoveList(), checks, path));
  }

  private Change matching(MatchingPatch patch, String path) {
    return new Change.PatchMatching(
        filter(patch.getFilters(), path + ".filters")
            .orElseThrow(
                () -> Checks.invalid("a filter is needed; {} matches all", path + ".filters")),
        new WriteItem.Patch(
            "",
            RecordMessages.metadata(
                patch.hasMetadata(), patch.getMetadata(), patch.getMetadataJson(), checks, path),
            Condition.NONE,
            VectorMessages.patched(
                patch.hasVector(), patch.getVector(), patch.getVectorsMap(), checks, path),
            RecordMessages.edit(
                patch.getReplace(), patch.getAt(), patch.getRemoveList(), checks, path)));
  }
}
