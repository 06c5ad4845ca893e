package io.vecraft.edge.grpc;

import io.grpc.stub.StreamObserver;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.body.RecordMessages;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.edge.write.Writes;
import io.vecraft.proto.api.InsertRequest;
import io.vecraft.proto.api.Record;
import io.vecraft.proto.api.RecordServiceGrpc;
import io.vecraft.proto.api.UpsertRequest;
import io.vecraft.proto.api.WriteResponse;
import io.vecraft.proto.api.WriteResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** The methods of {@code RecordService} that are no declared operations. */
final class RecordGrpc extends RecordServiceGrpc.RecordServiceImplBase {
  private final GrpcRunner runner;
  private final Convert convert;
  private final Writes writes;

  RecordGrpc(GrpcRunner runner, Convert convert, Writes writes) {
    this.runner = runner;
    this.convert = convert;
    this.writes = writes;
  }

  @Override
  public void insert(InsertRequest request, StreamObserver<WriteResult> out) {
    runner.write(
        out,
        call -> {
          RecordParams params =
              RecordMessages.record(request.getRecord(), convert.checks(), "record");
          String collection = convert.collection(request.getCollection(), "collection");
          Ack ack = MessageValues.ack(request.getAck());
          Writes.Single done = writes.one(call.call(), collection, params, ack);
          String token = call.token(convert.tokens().encode(done.sessionStamp()));
          return Convert.written(done.result(), call.call(), done.stamp(), token);
        });
  }

  @Override
  public void upsert(UpsertRequest request, StreamObserver<WriteResponse> out) {
    runner.write(
        out,
        call -> {
          String collection = convert.collection(request.getCollection(), "collection");
          List<RecordParams> batch = records(request.getRecordsList());
          Ack ack = MessageValues.ack(request.getAck());
          return written(call, writes.batch(call.call(), collection, batch, "records", ack));
        });
  }

  private List<RecordParams> records(List<Record> records) {
    convert.checks().items(records.size(), "records");
    var seen = new HashSet<String>();
    var batch = new ArrayList<RecordParams>(records.size());
    for (int i = 0; i < records.size(); i++) {
      String path = "records[" + i + "]";
      RecordParams params = RecordMessages.record(records.get(i), convert.checks(), path);
      if (!params.id().isEmpty()) {
        convert.checks().unique(seen, params.id(), path + ".id");
      }
      batch.add(params);
    }
    return batch;
  }

  private WriteResponse written(GrpcCall call, WriteAnswer answer) {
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
