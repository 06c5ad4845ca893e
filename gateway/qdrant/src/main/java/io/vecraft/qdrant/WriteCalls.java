package io.vecraft.qdrant;

import com.google.protobuf.Message;
import io.qdrant.client.grpc.Points.ClearPayloadPoints;
import io.qdrant.client.grpc.Points.DeletePayloadPoints;
import io.qdrant.client.grpc.Points.DeletePointVectors;
import io.qdrant.client.grpc.Points.DeletePoints;
import io.qdrant.client.grpc.Points.SetPayloadPoints;
import io.qdrant.client.grpc.Points.UpdateBatchPoints;
import io.qdrant.client.grpc.Points.UpdatePointVectors;
import io.qdrant.client.grpc.Points.UpdateResult;
import io.qdrant.client.grpc.Points.UpdateStatus;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.request.Ack;
import io.vecraft.coordinator.request.BatchAnswer;
import io.vecraft.coordinator.request.ItemResult;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.write.Writes.Change;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The calls that write points. Every write has one total order, so none reads {@code ordering}. */
public final class WriteCalls {
  private static final Pattern ITEM =
      Pattern.compile("operations\\[(\\d+)](?:\\.\\w+\\[(\\d+)])?\\.?(.*)");
  private static final UpdateResult TIMED_OUT =
      UpdateResult.newBuilder().setStatus(UpdateStatus.WaitTimeout).build();

  private final Database database;

  WriteCalls(Database database) {
    this.database = database;
  }

  public UpdateResult upsert(QdrantCall call, UpsertPoints r) {
    return one(
        call,
        r,
        changes -> changes.upsert(r.getPointsList(), r.getUpdateMode(), r.getUpdateFilter()));
  }

  public UpdateResult delete(QdrantCall call, DeletePoints r) {
    return one(call, r, changes -> changes.delete(r.getPoints()));
  }

  public UpdateResult setPayload(QdrantCall call, SetPayloadPoints r) {
    return one(
        call,
        r,
        changes ->
            changes.setPayload(
                r.getPointsSelector(), r.getPayloadMap(), Changes.key(r.hasKey(), r.getKey())));
  }

  public UpdateResult overwritePayload(QdrantCall call, SetPayloadPoints r) {
    return one(
        call,
        r,
        changes ->
            changes.overwritePayload(
                r.getPointsSelector(), r.getPayloadMap(), Changes.key(r.hasKey(), r.getKey())));
  }

  public UpdateResult deletePayload(QdrantCall call, DeletePayloadPoints r) {
    return one(call, r, changes -> changes.deletePayload(r.getPointsSelector(), r.getKeysList()));
  }

  public UpdateResult clearPayload(QdrantCall call, ClearPayloadPoints r) {
    return one(call, r, changes -> changes.clearPayload(r.getPoints()));
  }

  public UpdateResult updateVectors(QdrantCall call, UpdatePointVectors r) {
    return one(call, r, changes -> changes.updateVectors(r.getPointsList(), r.getUpdateFilter()));
  }

  public UpdateResult deleteVectors(QdrantCall call, DeletePointVectors r) {
    return one(
        call,
        r,
        changes -> changes.deleteVectors(r.getPointsSelector(), r.getVectors().getNamesList()));
  }

  /** Applies the operations in order, and ends at one that names an unknown point. */
  public List<UpdateResult> batch(QdrantCall call, UpdateBatchPoints r) {
    return apply(call, r, changes -> r.getOperationsList().stream().map(changes::of).toList());
  }

  private UpdateResult one(QdrantCall call, Message request, Function<Changes, Change> change) {
    return apply(call, request, changes -> List.of(change.apply(changes))).getFirst();
  }

  private List<UpdateResult> apply(
      QdrantCall call, Message request, Function<Changes, List<Change>> translate) {
    var options = Options.of(request);
    String name = database.name(options.collection());
    call.within(options.hasTimeout(), options.timeout(), database.limits());
    // The grants that are needed depend on the changes, so the service checks them.
    Shape shape = database.findOrEmpty(call, name);
    List<Change> changes = translate.apply(new Changes(call, shape, database.checks()));
    Ack ack = options.waits() ? Ack.APPLIED : Ack.JOURNAL;
    BatchAnswer answer;
    try {
      answer = database.services().records().writes().apply(call.call(), name, changes, ack, true);
    } catch (VecraftException e) {
      database.wrote(call, shape, e.sessionStamp());
      // Clients raise no error for this status, so all of the write must be in the journal.
      if (e.code() == ErrorCode.OUTCOME_UNKNOWN
          && e.sessionStamp() > 0
          && options.hasTimeout()
          && call.call().deadline().passed()) {
        return Collections.nCopies(changes.size(), TIMED_OUT);
      }
      throw inRequest(e, changes, request instanceof UpdateBatchPoints);
    }
    database.wrote(call, shape, answer.sessionStamp());
    for (int i = 0; i < answer.results().size(); i++) {
      requireWhole(changes.get(i), answer.results().get(i), answer.sessionStamp());
    }
    return answer.results().stream().map(done -> result(done.stamp(), options.waits())).toList();
  }

  /** The fields that all requests to write have under the same names. */
  private record Options(String collection, boolean waits, boolean hasTimeout, long timeout) {
    static Options of(Message request) {
      var type = request.getDescriptorForType();
      var shardKey = type.findFieldByName("shard_key_selector");
      QdrantErrors.refuseShardKey(shardKey != null && request.hasField(shardKey));
      var timeout = type.findFieldByName("timeout");
      return new Options(
          (String) request.getField(type.findFieldByName("collection_name")),
          (Boolean) request.getField(type.findFieldByName("wait")),
          request.hasField(timeout),
          (Long) request.getField(timeout));
    }
  }

  /** A point that a condition of the request has skipped is no error. */
  private static void requireWhole(Change change, BatchAnswer.Result result, long sessionStamp) {
    if (result.items().isEmpty() && result.skipped() > 0) {
      throw new VecraftException(
              ErrorCode.CONFLICT,
              ("%d points were changed, but not %d others, which kept changing or whose payload"
                      + " would become too large")
                  .formatted(result.changed(), result.skipped()))
          .inSession(sessionStamp);
    }
    if (!(change instanceof Change.Patch)) {
      return;
    }
    for (ItemResult item : result.items()) {
      if (item.outcome() == ItemResult.Outcome.NOT_FOUND) {
        throw QdrantErrors.noPoint(item.id()).inSession(sessionStamp);
      }
      if (item.outcome() == ItemResult.Outcome.CONFLICT && !item.message().isEmpty()) {
        throw Checks.invalid(item.message(), "point " + item.id()).inSession(sessionStamp);
      }
    }
  }

  /** The engine numbers the records without repeated ids, so an error names the point instead. */
  private static VecraftException inRequest(
      VecraftException e, List<Change> changes, boolean isBatch) {
    Matcher place = ITEM.matcher(e.field().orElse(""));
    if (!place.matches()) {
      return e;
    }
    String field = isBatch ? "operations[" + place.group(1) + "]" : "";
    if (place.group(2) != null) {
      int item = Integer.parseInt(place.group(2));
      String id =
          switch (changes.get(Integer.parseInt(place.group(1)))) {
            case Change.Upsert upsert -> upsert.records().get(item).id();
            case Change.Patch patch -> patch.patches().get(item).id();
            case Change.Delete delete -> delete.items().get(item).id();
            case Change.PatchMatching _, Change.DeleteMatching _ -> "";
          };
      field = Checks.under(field, id.isEmpty() ? "" : "points[id " + id + "]");
    }
    return e.about(Checks.under(field, place.group(3).replaceFirst("^metadata", "payload")));
  }

  /** The answer to a write that is durable, and applied too if the client has waited. */
  static UpdateResult result(long stamp, boolean waited) {
    return UpdateResult.newBuilder()
        .setOperationId(stamp)
        .setStatus(waited ? UpdateStatus.Completed : UpdateStatus.Acknowledged)
        .build();
  }
}
