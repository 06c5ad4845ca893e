package io.vecraft.edge.grpc;

import io.grpc.stub.StreamObserver;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.FilterAnswer;
import io.vecraft.coordinator.request.ItemResult.Outcome;
import io.vecraft.coordinator.request.WriteAnswer;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.body.MessageValues;
import io.vecraft.edge.body.RecordMessages;
import io.vecraft.edge.body.VectorMessages;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.edge.write.Writes;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.proto.api.DeleteManyRequest;
import io.vecraft.proto.api.DeleteManyResponse;
import io.vecraft.proto.api.DeleteRequest;
import io.vecraft.proto.api.InsertRequest;
import io.vecraft.proto.api.PatchManyRequest;
import io.vecraft.proto.api.PatchManyResponse;
import io.vecraft.proto.api.PatchRequest;
import io.vecraft.proto.api.Record;
import io.vecraft.proto.api.RecordServiceGrpc;
import io.vecraft.proto.api.UpsertRequest;
import io.vecraft.proto.api.WriteBatchRequest;
import io.vecraft.proto.api.WriteBatchResponse;
import io.vecraft.proto.api.WriteResponse;
import io.vecraft.proto.api.WriteResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** {@code RecordService}. */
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
          return written(call, writes.one(call.call(), collection, params, ack));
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

  @Override
  public void patch(PatchRequest request, StreamObserver<WriteResult> out) {
    runner.write(
        out,
        call -> {
          var item =
              new WriteItem.Patch(
                  convert.checks().id(request.getId(), "id"),
                  RecordMessages.metadata(
                      request.getMetadataJson().isEmpty() || request.hasMetadata(),
                      request.getMetadata(),
                      request.getMetadataJson(),
                      convert.checks(),
                      ""),
                  condition(request.getIfVersion()),
                  VectorMessages.patched(
                      request.hasVector(),
                      request.getVector(),
                      request.getVectorsMap(),
                      convert.checks(),
                      ""),
                  RecordMessages.edit(
                      request.getReplace(),
                      request.getAt(),
                      request.getRemoveList(),
                      convert.checks(),
                      ""));
          String collection = convert.collection(request.getCollection(), "collection");
          Ack ack = MessageValues.ack(request.getAck());
          return written(call, writes.patch(call.call(), collection, item, ack));
        });
  }

  @Override
  public void patchMany(PatchManyRequest request, StreamObserver<PatchManyResponse> out) {
    runner.write(out, call -> patchMany(call, request));
  }

  private PatchManyResponse patchMany(GrpcCall call, PatchManyRequest request) {
    String collection = convert.collection(request.getCollection(), "collection");
    Ack ack = MessageValues.ack(request.getAck());
    Optional<Filter> filter =
        convert.checks().filterOfMessage(request.getFilter(), request.getFiltersMap());
    if (filter.isPresent() == request.getAll()) {
      throw Checks.invalid("either a filter or all is needed", "filter");
    }
    if (!request.hasMetadata()
        && request.getMetadataJson().isEmpty()
        && request.getRemoveCount() == 0) {
      throw Checks.invalid("metadata, metadata_json or remove is needed", "metadata");
    }
    byte[] metadata =
        RecordMessages.metadata(
            request.hasMetadata(),
            request.getMetadata(),
            request.getMetadataJson(),
            convert.checks(),
            "");
    MetadataEdit edit =
        RecordMessages.edit(
            request.getReplace(), request.getAt(), request.getRemoveList(), convert.checks(), "");
    var patch = new WriteItem.Patch("", metadata, Condition.NONE, List.of(), edit);
    FilterAnswer answer =
        Convert.filtered(
            request.getFilter(),
            () ->
                writes.patchByFilter(
                    call.call(), collection, filter.orElse(Filter.ALL), patch, ack));
    return PatchManyResponse.newBuilder()
        .setAsOf(answer.asOf())
        .setUpdated(answer.changed())
        .setSkipped(answer.skipped())
        .addAllWarnings(Convert.warnings(call.call().warnings().all(), ""))
        .addAllWarnings(Convert.warnings(answer.warnings(), request.getFilter()))
        .setHlc(answer.stamp())
        .setRequestId(call.call().requestId())
        .setSessionToken(call.token(convert.tokens().encode(answer.sessionStamp())))
        .build();
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<WriteResult> out) {
    runner.write(
        out,
        call -> {
          var item =
              new WriteItem.Delete(
                  convert.checks().id(request.getId(), "id"), condition(request.getIfVersion()));
          String collection = convert.collection(request.getCollection(), "collection");
          Ack ack = MessageValues.ack(request.getAck());
          return written(call, writes.delete(call.call(), collection, item, ack));
        });
  }

  private Condition condition(long ifVersion) {
    return convert.checks().condition(false, MessageValues.stamp(ifVersion, "if_version"), "");
  }

  private WriteResult written(GrpcCall call, Writes.Single done) {
    return WriteResult.newBuilder()
        .setResult(Convert.result(done.result()))
        .addAllWarnings(Convert.warnings(call.call().warnings().all(), ""))
        .setHlc(done.stamp())
        .setRequestId(call.call().requestId())
        .setSessionToken(call.token(convert.tokens().encode(done.sessionStamp())))
        .build();
  }

  private WriteResponse written(GrpcCall call, WriteAnswer answer) {
    return TransactionGrpc.response(call, answer, convert);
  }

  @Override
  public void deleteMany(DeleteManyRequest request, StreamObserver<DeleteManyResponse> out) {
    runner.write(out, call -> deleteMany(call, request));
  }

  private DeleteManyResponse deleteMany(GrpcCall call, DeleteManyRequest request) {
    String collection = convert.collection(request.getCollection(), "collection");
    Ack ack = MessageValues.ack(request.getAck());
    Optional<Filter> filter =
        convert.checks().filterOfMessage(request.getFilter(), request.getFiltersMap());
    int ways =
        (request.getIdsCount() > 0 ? 1 : 0)
            + (filter.isPresent() ? 1 : 0)
            + (request.getAll() ? 1 : 0);
    if (ways != 1) {
      throw Checks.invalid("exactly one of ids, a filter, and all is needed", "ids");
    }
    return request.getIdsCount() > 0
        ? deleteIds(call, collection, request.getIdsList(), ack)
        : deleteMatching(
            call, collection, filter.orElse(new Filter.And(List.of())), request.getFilter(), ack);
  }

  private DeleteManyResponse deleteIds(
      GrpcCall call, String collection, List<String> ids, Ack ack) {
    List<WriteItem.Delete> items =
        convert.checks().ids(ids, "ids").stream()
            .map(id -> new WriteItem.Delete(id, Condition.NONE))
            .toList();
    WriteAnswer answer = writes.deleteAll(call.call(), collection, items, ack);
    var response =
        DeleteManyResponse.newBuilder()
            .setAccepted(
                answer.results().stream().filter(r -> r.outcome() == Outcome.DELETED).count());
    answer.results().forEach(r -> response.addResults(Convert.result(r)));
    return response
        .setHlc(answer.stamp())
        .setRequestId(call.call().requestId())
        .setSessionToken(call.token(convert.tokens().encode(answer.sessionStamp())))
        .build();
  }

  private DeleteManyResponse deleteMatching(
      GrpcCall call, String collection, Filter filter, String sql, Ack ack) {
    FilterAnswer answer =
        Convert.filtered(sql, () -> writes.deleteByFilter(call.call(), collection, filter, ack));
    return DeleteManyResponse.newBuilder()
        .setAsOf(answer.asOf())
        .setDeleted(answer.changed())
        .setSkipped(answer.skipped())
        .addAllWarnings(Convert.warnings(answer.warnings(), sql))
        .setHlc(answer.stamp())
        .setRequestId(call.call().requestId())
        .setSessionToken(call.token(convert.tokens().encode(answer.sessionStamp())))
        .build();
  }

  @Override
  public void writeBatch(WriteBatchRequest request, StreamObserver<WriteBatchResponse> out) {
    runner.write(out, call -> new BatchMessages(convert).write(call, writes, request));
  }
}
