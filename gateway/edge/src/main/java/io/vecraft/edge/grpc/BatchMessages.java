package io.vecraft.edge.grpc;

import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.body.BatchBody;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.body.RecordMessages;
import io.vecraft.edge.body.VectorMessages;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.write.Writes;
import io.vecraft.edge.write.Writes.Change;
import io.vecraft.index.filter.Filter;
import io.vecraft.proto.api.BatchDelete;
import io.vecraft.proto.api.BatchOperation;
import io.vecraft.proto.api.BatchPatch;
import io.vecraft.proto.api.MatchingPatch;
import io.vecraft.proto.api.WriteBatchRequest;
import io.vecraft.proto.api.WriteBatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** {@code RecordService.WriteBatch}. */
record BatchMessages(Convert convert) {
  WriteBatchResponse write(GrpcCall call, Writes writes, WriteBatchRequest request) {
    String collection = convert.collection(request.getCollection(), "collection");
    List<Change> changes =
        BatchBody.counted(
            each(request.getOperationsList(), "operations", this::change), convert.checks());
    BatchAnswer answer =
        writes.apply(
            call.call(),
            collection,
            changes,
            MessageValues.ack(request.getAck()),
            /* stopAtMissing= */ false);
    var response = WriteBatchResponse.newBuilder();
    for (BatchAnswer.Result result : answer.results()) {
      response
          .addOperationsBuilder()
          .addAllResults(result.items().stream().map(Convert::result).toList())
          .setChanged(result.changed())
          .setSkipped(result.skipped());
    }
    return response
        .addAllWarnings(Convert.warnings(call.call().warnings().all(), ""))
        .addAllWarnings(Convert.warnings(answer.warnings(), ""))
        .setHlc(answer.stamp())
        .setRequestId(call.call().requestId())
        .setSessionToken(call.token(convert.tokens().encode(answer.sessionStamp())))
        .build();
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
                  (m, at) -> RecordMessages.record(m, convert.checks(), at)),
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
    return text.isEmpty() ? Optional.empty() : Optional.of(convert.checks().filterText(text, path));
  }

  private Condition condition(long ifVersion, String path) {
    return convert
        .checks()
        .condition(false, MessageValues.stamp(ifVersion, path + ".if_version"), path);
  }

  private WriteItem.Delete delete(BatchDelete delete, String path) {
    return new WriteItem.Delete(
        convert.checks().id(delete.getId(), path + ".id"), condition(delete.getIfVersion(), path));
  }

  private WriteItem.Patch patch(BatchPatch patch, String path) {
    return new WriteItem.Patch(
        convert.checks().id(patch.getId(), path + ".id"),
        RecordMessages.metadata(
            patch.hasMetadata(),
            patch.getMetadata(),
            patch.getMetadataJson(),
            convert.checks(),
            path),
        condition(patch.getIfVersion(), path),
        VectorMessages.patched(
            patch.hasVector(), patch.getVector(), patch.getVectorsMap(), convert.checks(), path),
        RecordMessages.edit(
            patch.getReplace(), patch.getAt(), patch.getRemoveList(), convert.checks(), path));
  }

  private Change matching(MatchingPatch patch, String path) {
    return new Change.PatchMatching(
        filter(patch.getFilters(), path + ".filters")
            .orElseThrow(
                () -> Checks.invalid("a filter is needed; {} matches all", path + ".filters")),
        new WriteItem.Patch(
            "",
            RecordMessages.metadata(
                patch.hasMetadata(),
                patch.getMetadata(),
                patch.getMetadataJson(),
                convert.checks(),
                path),
            Condition.NONE,
            VectorMessages.patched(
                patch.hasVector(),
                patch.getVector(),
                patch.getVectorsMap(),
                convert.checks(),
                path),
            RecordMessages.edit(
                patch.getReplace(), patch.getAt(), patch.getRemoveList(), convert.checks(), path)));
  }
}
