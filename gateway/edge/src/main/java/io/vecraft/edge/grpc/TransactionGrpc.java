package io.vecraft.edge.grpc;

import io.grpc.stub.StreamObserver;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.body.RecordMessages;
import io.vecraft.edge.body.VectorMessages;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.edge.write.Writes;
import io.vecraft.edge.write.Writes.Step;
import io.vecraft.proto.api.TransactionOperation;
import io.vecraft.proto.api.TransactionRequest;
import io.vecraft.proto.api.TransactionServiceGrpc;
import io.vecraft.proto.api.WriteResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** {@code TransactionService}. */
final class TransactionGrpc extends TransactionServiceGrpc.TransactionServiceImplBase {
  private final GrpcRunner runner;
  private final Convert convert;
  private final Writes writes;

  TransactionGrpc(GrpcRunner runner, Convert convert, Writes writes) {
    this.runner = runner;
    this.convert = convert;
    this.writes = writes;
  }

  @Override
  public void commit(TransactionRequest request, StreamObserver<WriteResponse> out) {
    runner.write(
        out,
        call ->
            response(
                call,
                writes.transaction(
                    call.call(), steps(request), MessageValues.ack(request.getAck())),
                convert));
  }

  private List<Step> steps(TransactionRequest request) {
    Checks checks = convert.checks();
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
      Step step = step(request.getOperations(i), path);
      String id =
          switch (step) {
            case Step.Upsert(String _, RecordParams record) -> record.id();
            case Step.Other(String _, WriteItem item) -> item.id();
          };
      if (!id.isEmpty() && !seen.add(List.of(step.collection(), id))) {
        throw new VecraftException(
            ErrorCode.DUPLICATE_ID, "duplicate id: two operations on one record", path);
      }
      steps.add(step);
    }
    return steps;
  }

  private Step step(TransactionOperation operation, String path) {
    Checks checks = convert.checks();
    String collection = convert.collection(operation.getCollection(), path + ".collection");
    return switch (operation.getKindCase()) {
      case UPSERT ->
          new Step.Upsert(
              collection,
              RecordMessages.record(operation.getUpsert(), convert.checks(), path + ".upsert"));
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
                    convert.checks(),
                    under),
                checks.condition(
                    false, MessageValues.stamp(patch.getIfVersion(), under + ".if_version"), under),
                VectorMessages.patched(
                    patch.hasVector(), patch.getVector(), patch.getVectorsMap(), checks, under),
                RecordMessages.edit(
                    patch.getReplace(),
                    patch.getAt(),
                    patch.getRemoveList(),
                    convert.checks(),
                    under)));
      }
      case DELETE -> {
        var delete = operation.getDelete();
        String under = path + ".delete";
        yield new Step.Other(
            collection,
            new WriteItem.Delete(
                checks.id(delete.getId(), under + ".id"),
                checks.condition(
                    false,
                    MessageValues.stamp(delete.getIfVersion(), under + ".if_version"),
                    under)));
      }
      case KIND_NOT_SET -> throw Checks.invalid("upsert, patch or delete is needed", path);
    };
  }

  /** The answer to a write of several records. */
  static WriteResponse response(GrpcCall call, WriteAnswer answer, Convert convert) {
    var response = WriteResponse.newBuilder();
    answer.results().forEach(r -> response.addResults(Convert.result(r)));
    return response
        .addAllWarnings(Convert.warnings(call.call().warnings().all(), ""))
        .setHlc(answer.stamp())
        .setRequestId(call.call().requestId())
        .setSessionToken(call.token(convert.tokens().encode(answer.sessionStamp())))
        .build();
  }
}
