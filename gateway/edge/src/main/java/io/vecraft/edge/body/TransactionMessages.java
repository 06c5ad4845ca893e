package io.vecraft.edge.body;

import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.write.Writes.Step;
import io.vecraft.proto.api.TransactionOperation;
import io.vecraft.proto.api.TransactionRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Transactions, as gRPC messages have them. */
public final class TransactionMessages {
  private TransactionMessages() {}

  public static TransactionBody.Transaction read(TransactionRequest request, Checks checks) {
    int n = request.getOperationsCount();
    if (n == 0) {
      throw Checks.invalid("at least one is needed", "operations");
    }
    checks.limits().check(Limit.TRANSACTION_OPERATIONS, n, "operations");
    checks.limits().check(Limit.TRANSACTION_BYTES, request.getSerializedSize(), "");
    var seen = new HashSet<List<String>>();
    var steps = new ArrayList<Step>(n);
    for (int i = 0; i < n; i++) {
      String path = "operations[" + i + "]";
      steps.add(TransactionBody.unique(step(request.getOperations(i), checks, path), seen, path));
    }
    return new TransactionBody.Transaction(steps, MessageValues.ack(request.getAck()));
  }

  private static Step step(TransactionOperation operation, Checks checks, String path) {
    String collection =
        MessageValues.collection(operation.getCollection(), checks, path + ".collection");
    return switch (operation.getKindCase()) {
      case UPSERT ->
          new Step.Upsert(
              collection, RecordMessages.record(operation.getUpsert(), checks, path + ".upsert"));
      case PATCH -> {
        var patch = operation.getPatch();
        String under = path + ".patch";
        yield new Step.Other(
            collection,
            new WriteItem.Patch(
                checks.id(patch.getId(), under + ".id"),
                RecordMessages.metadata(
                    patch.getMetadataJson().isEmpty() || patch.hasMetadata(),
                    patch.getMetadata(),
                    patch.getMetadataJson(),
                    checks,
                    under),
                RecordMessages.condition(patch.getIfVersion(), checks, under),
                VectorMessages.patched(
                    patch.hasVector(), patch.getVector(), patch.getVectorsMap(), checks, under),
                RecordMessages.edit(
                    patch.getReplace(), patch.getAt(), patch.getRemoveList(), checks, under)));
      }
      case DELETE -> {
        var delete = operation.getDelete();
        yield new Step.Other(
            collection,
            RecordMessages.delete(delete.getId(), delete.getIfVersion(), checks, path + ".delete"));
      }
      case KIND_NOT_SET -> throw Checks.invalid("upsert, patch or delete is needed", path);
    };
  }
}
